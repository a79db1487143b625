"""The permission of a Python program to connect to the cluster that it names.

The pytest plugin withdraws it before it imports any code of the application.

`connect` and `MESH_CONNECT` then select a client that refuses every request, so the program does
not fall back to `MESH_STORE` either. A fixture sets that client aside for one test.
"""

from typing import Final, Literal

type Mode = Literal["allow", "refuse", "ignore"]


class ConnectPolicy:
    """The effect of `connect`, `Node.start_client` and `MESH_CONNECT` in a Python program.

    Attributes:
        mode: With `"refuse"`, they make the program a client whose calls all fail. With `"ignore"`,
            they have no effect, because a fixture has chosen the store or the cluster.
        allows_local_nodes: Whether `"refuse"` spares a `connect` whose arguments are a cookie and
            loopback addresses. A test passes those for nodes that it has started itself.
    """

    def __init__(self) -> None:
        self.mode: Mode = "allow"
        self.allows_local_nodes = False


CONNECT_POLICY: Final = ConnectPolicy()
