"""Node settings: timeouts, in seconds, and feature switches.

`ticktime` corresponds to Erlang's `net_ticktime`. A peer that sends nothing for that long is
considered lost.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

_MIN_TICKTIME = 0.05


@dataclass(frozen=True, slots=True)
class Settings:
    """The settings of a node, which are fixed before it starts.

    Attributes:
        disjoint: Whether to drop connections so that a partial partition becomes a set of disjoint
            full meshes (see `membership`).
        heal: Whether to redial nodes that were lost or have stopped.
    """

    ticktime: float = 60.0
    connect_time: float = 10.0
    spawn_time: float = 10.0
    call_time: float = 10.0
    register_time: float = 5.0
    disjoint: bool = True
    heal: bool = True

    @staticmethod
    def from_environment(environment: Mapping[str, str]) -> Settings:
        """Read the settings from environment variables, ignoring invalid values.

        `MESH_NET_TICKTIME_MS` sets the tick time. Setting `MESH_NET_DISJOINT` or `MESH_NET_HEAL` to
        `0` disables that feature.
        """
        ticktime = Settings().ticktime
        digits = environment.get("MESH_NET_TICKTIME_MS", "")
        if digits.isascii() and digits.isdigit() and int(digits) > 0:
            ticktime = max(int(digits) / 1000, _MIN_TICKTIME)
        return Settings(
            ticktime=ticktime,
            disjoint=environment.get("MESH_NET_DISJOINT") != "0",
            heal=environment.get("MESH_NET_HEAL") != "0",
        )
