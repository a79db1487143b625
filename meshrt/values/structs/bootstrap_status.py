"""`BootstrapStatus`: the result of `Node.start_from_env`."""

from meshrt.values.adt import Struct


class BootstrapStatus(Struct):
    """The configuration of this node. `mode` is `cluster`, or `standalone` if no node started."""

    __slots__ = ("mode", "node_name", "discovery_seed", "cluster_port")  # noqa: RUF023 - in order

    mesh_type = "BootstrapStatus"
    mesh_name = "BootstrapStatus"
    mesh_derives = frozenset({"Eq", "Hash", "Display", "Debug"})

    def __init__(self, mode: str, node_name: str, discovery_seed: str, cluster_port: int) -> None:
        self.mode = mode
        self.node_name = node_name
        self.discovery_seed = discovery_seed
        self.cluster_port = cluster_port
