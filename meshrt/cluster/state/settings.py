"""Node settings: timeouts, in seconds, and roles.

`ticktime` corresponds to Erlang's `net_ticktime`. A peer that sends nothing for that long is
considered lost.
"""

from dataclasses import dataclass

from meshrt.system.settings import JOIN_TIMEOUT_MS, NET_TICKTIME_MS, NODE_ROLES


@dataclass(frozen=True, slots=True)
class Settings:
    """The settings of a node, which are fixed before it starts.

    Attributes:
        join_time: The time for which `Node.start_from_env` waits for the node's peers.
        roles: The roles of this node, sorted.
    """

    ticktime: float = NET_TICKTIME_MS.default / 1000
    connect_time: float = 10.0
    """The wait for a connection to another node.

    Limit (clusters, seconds): `Node.connect` returns -2, and a remote call or spawn fails.
    """
    spawn_time: float = 10.0
    """The wait of `Node.spawn` for the other node.

    Limit (clusters, seconds): It returns the null pid. An actor that starts later is killed.
    """
    call_time: float = 10.0
    """The wait for the result of `Node.call`.

    Limit (clusters, seconds): It returns `Err("timeout")`, and the function keeps running. Pass
    `timeout:` to change it.
    """
    register_time: float = 5.0
    """The wait for the other nodes to agree on a global name.

    Limit (clusters, seconds): `Name.register` returns `Err(Undecided)`.
    """
    join_time: float = JOIN_TIMEOUT_MS.default / 1000
    roles: tuple[str, ...] = ()

    @staticmethod
    def from_environment() -> Settings:
        """Read the settings from environment variables. Raises `InvalidSetting`."""
        return Settings(
            ticktime=NET_TICKTIME_MS.seconds(),
            join_time=JOIN_TIMEOUT_MS.seconds(),
            roles=NODE_ROLES.get(),
        )
