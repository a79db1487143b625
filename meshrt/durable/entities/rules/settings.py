"""The settings of the entity runtime."""

from typing import NamedTuple

from meshrt.cluster.terms.size import MAX_VALUE_BYTES
from meshrt.system.settings import ENTITIES_MAX, ENTITIES_MAX_MB, LEASE_MS, TURN_TIMEOUT_MS


class Settings(NamedTuple):
    """The settings of a member. All times are in seconds.

    Attributes:
        lease: The time without a commit after which a connected member is evicted.
        max_entities: The number of active entities above which idle ones are passivated.
        max_bytes: The same limit for the stored size of the active entities.
        turn_timeout: The time after which a running turn fails.
        commit_entities: The maximum number of entities in a commit, or None for no limit.
        max_value: The bytes of the largest value of a run that the store accepts.
    """

    lease: float = LEASE_MS.default / 1000
    max_entities: int = ENTITIES_MAX.default
    max_bytes: int = ENTITIES_MAX_MB.default << 20
    turn_timeout: float = TURN_TIMEOUT_MS.default / 1000
    commit_entities: int | None = None
    max_value: int = MAX_VALUE_BYTES

    @property
    def heartbeat(self) -> float:
        """The longest interval between two commits, and between two polls of the store."""
        return min(self.lease / 20, 0.25)

    @property
    def disconnected_lease(self) -> float:
        """The time without a commit after which a member without a connection is evicted."""
        return self.lease / 5

    @property
    def settling_time(self) -> float:
        """The time for which a node must be connected before shards are handed over to it."""
        return self.lease * 2 / 5

    @staticmethod
    def from_environment() -> Settings:
        """Read the settings from environment variables. Raises `InvalidSetting`."""
        return Settings(
            lease=LEASE_MS.seconds(),
            max_entities=ENTITIES_MAX.get(),
            max_bytes=ENTITIES_MAX_MB.get() << 20,
            turn_timeout=TURN_TIMEOUT_MS.seconds(),
        )
