"""Real nodes of the project `bank`, which share a store."""

from pathlib import Path
from typing import Final

from tests.cluster.mesh_programs import Program

BANK: Final = Path(__file__).with_name("bank")
COOKIE: Final = "the cookie of the bank"


class BankNode(Program):
    """A running node with its store in `folder`. `address` is its `HOST:PORT`."""

    def __init__(
        self, folder: Path, name: str, port: int = 0, project: Path = BANK, **environment: str
    ) -> None:
        defaults = {"MESH_STORE": f"sqlite:{folder}/store.db", "MESH_CORES": "1", "COOKIE": COOKIE}
        super().__init__(project, NODE=f"{name}@127.0.0.1:{port}", **defaults | environment)
        self.name = self.match(r"ready (.*)")[1]
        self.address = self.name.partition("@")[2]
        self.port = int(self.address.partition(":")[2])
