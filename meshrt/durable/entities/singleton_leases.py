"""The leases under which singletons run."""

from meshrt.cluster.singleton import Leases
from meshrt.system.settings import STORE
lazy from meshrt.durable.entities.interface import leases


def shared_leases() -> Leases | None:
    """Return the leases of `MESH_STORE`. Without that setting, return None and load no store."""
    if not STORE.is_set():
        return None
    return leases
