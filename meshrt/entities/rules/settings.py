"""The settings of the entity runtime."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple


class Settings(NamedTuple):
    """The settings of a member. All times are in seconds.

    Attributes:
        lease: The time without a commit after which a connected member is evicted.
        max_entities: The number of active entities above which idle ones are passivated.
        max_bytes: The same limit for the stored size of the active entities.
        turn_timeout: The time after which a running turn fails.
    """

    lease: float = 5.0
    max_entities: int = 100_000
    max_bytes: int = 128 << 20
    turn_timeout: float = 60.0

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
    def from_environment(environment: Mapping[str, str]) -> Settings:
        """Read the settings from environment variables. Raises ValueError if one is invalid."""
        default = Settings()
        turn_timeout = int(default.turn_timeout * 1000)
        return Settings(
            integer_setting(environment, "MESH_LEASE_MS", int(default.lease * 1000), 100) / 1000,
            integer_setting(environment, "MESH_ENTITIES_MAX", default.max_entities, 1),
            integer_setting(environment, "MESH_ENTITIES_MAX_MB", default.max_bytes >> 20, 1) << 20,
            integer_setting(environment, "MESH_TURN_TIMEOUT_MS", turn_timeout, 1) / 1000,
        )


def integer_setting(environment: Mapping[str, str], name: str, default: int, minimum: int) -> int:
    """Return the variable `name`, or `default` if it is not set. Raises ValueError."""
    text = environment.get(name, "").strip() or str(default)
    if not (text.isascii() and text.isdigit() and len(text) < 13 and int(text) >= minimum):
        raise ValueError(f"{name} must be an integer from {minimum} to {10**12 - 1}, not `{text}`")
    return int(text)
