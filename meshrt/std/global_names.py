"""`Global`: the cluster-wide registry of process names."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.cluster.node import api
lazy from meshrt.process.api import Pid, Process


@mesh("Global.register", "(String, Pid) -> Int", suspends=True)
def register(me: Process, name: str, pid: Pid) -> Generator[Any, Any, int]:
    """Register a name for a process on all connected nodes.

    Returns 0 once every node knows the name. Returns 1 if the name is empty or taken, or if the
    process has exited. Returns 2 if the outcome is unknown because a majority of the nodes did not
    reply. Each side of a network partition can register the name, so use `Lease.hold` as a lock.
    When the sides reconnect, the newer holder gets the exit signal `"global_conflict"`. Panics in a
    client.

    Kept for compatibility. Use `Name.register`, which checks the type of the process.

    Example: Global.register("printer", worker)  # => 0
    """
    return (yield from api.register(me, name, pid))


@mesh("Global.whereis", "(String) -> Pid", process=True, reads=True)
def whereis(name: str) -> Pid:
    """Return the process with this global name, or the null pid.

    Only a client uses the network for the lookup. It fails like a call if no node is reachable.

    Kept for compatibility. Use `Name.whereis`, which checks the type of the process.

    Example: send(Global.whereis("clerk"), "hello")
    """
    return api.whereis(name)


@mesh("Global.unregister", "(String) -> Int", suspends=True)
def unregister(me: Process, name: str) -> Generator[Any, Any, int]:
    """Remove a global name, whichever node its process runs on.

    Returns 0 once all connected nodes have removed it, 1 if the name is not registered, and 2 if
    the process's node does not reply. Panics in a client.

    Kept for compatibility. Use `Name.unregister`, which checks the type of the process.

    Example: Global.unregister("clerk")  # => 0
    """
    return (yield from api.unregister(me, name))
