"""Node settings: timeouts, in seconds, and feature switches.

`ticktime` corresponds to Erlang's `net_ticktime`. A peer that sends nothing for that long is
considered lost.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

JOIN_TIMEOUT = "MESH_JOIN_TIMEOUT_MS"

_MIN_TICKTIME = 0.05


@dataclass(frozen=True, slots=True)
class Settings:
    """The settings of a node, which are fixed before it starts.

    Attributes:
        join_time: The time for which `Node.start_from_env` waits for the node's peers.
        disjoint: Whether to drop connections so that a partial partition becomes a set of disjoint
            full meshes (see `membership`).
        heal: Whether to redial nodes that were lost or have stopped.
    """

    ticktime: float = 60.0
    connect_time: float = 10.0
    spawn_time: float = 10.0
    call_time: float = 10.0
    register_time: float = 5.0
    join_time: float = 15.0
    disjoint: bool = True
    heal: bool = True

    @staticmethod
    def from_environment(environment: Mapping[str, str]) -> Settings:
        """Read the settings from environment variables, ignoring invalid values.

        `MESH_NET_TICKTIME_MS` sets the tick time, and `MESH_JOIN_TIMEOUT_MS` the join time. Setting
        `MESH_NET_DISJOINT` or `MESH_NET_HEAL` to `0` disables that feature.
        """
        default = Settings()
        ticktime = _seconds(environment.get("MESH_NET_TICKTIME_MS", ""))
        join_time = _seconds(environment.get(JOIN_TIMEOUT, ""))
        return Settings(
            ticktime=max(ticktime, _MIN_TICKTIME) if ticktime else default.ticktime,
            join_time=default.join_time if join_time is None else join_time,
            disjoint=environment.get("MESH_NET_DISJOINT") != "0",
            heal=environment.get("MESH_NET_HEAL") != "0",
        )


def _seconds(milliseconds: str) -> float | None:
    """Convert a number of milliseconds to seconds. Return None if the text is not a number."""
    return float(milliseconds) / 1000 if milliseconds.isascii() and milliseconds.isdigit() else None
