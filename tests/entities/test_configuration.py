"""Misconfigured stores: calls are refused, and the error names the remedy."""

import os
import re
from pathlib import Path

import pytest

from tests.cluster.store_cluster import Node, wait_until
from tests.entities.cluster import Cluster
from tests.entities.faults import ATTEMPTS
from tests.support import forking

pytestmark = pytest.mark.slow

COUNTER = """
@entity service Counter do
  fn init() = 0

  call Next() :: Int do |n|
    (n + 1, n + 1)
  end
end

fn main() = println("${Service.attempt(fn -> Counter.next() end)}")
"""


def refusal(node: Node) -> str:
    """Wait until `node` refuses calls, and return the reason."""
    refused = wait_until(
        lambda: re.fullmatch("Refused (.*)", node.ask("try-total", "key")), "a call is refused"
    )
    assert refused is not None
    return refused[1]


def test_connected_nodes_with_different_stores_refuse_calls(cluster: Cluster) -> None:
    first, second = cluster.start(), cluster.start(MESH_STORE=f"sqlite:{cluster.folder}/other.db")
    wait_until(lambda: first.ask("connect", second.name) == "0", "the nodes are connected")
    for node, other in ((first, second), (second, first)):
        reason = refusal(node)
        assert f"{other.name} uses another store" in reason
        assert "Set MESH_STORE" in reason


def test_program_that_is_not_a_node_cannot_share_a_store(shared_cluster: Cluster) -> None:
    def call_from_program() -> str:
        shared_cluster.grow(2)
        program = shared_cluster.start(NODE="")
        try:
            return program.ask("try-total", "key")
        finally:
            program.kill()

    # If all nodes stall, the program evicts them and gets the store for itself.
    refused = "Refused .*give each its own MESH_STORE"
    assert any(re.match(refused, call_from_program()) for _ in range(ATTEMPTS))


@pytest.mark.parametrize(
    ("variable", "form"), [("MESH_DISCOVERY_SEED", "{}"), ("MESH_PEERS", "a@{}:1")]
)
def test_seed_on_another_machine_needs_a_store_setting(
    variable: str, form: str, tmp_path: Path
) -> None:
    (tmp_path / "main.mpl").write_text(COUNTER)
    environment = {name: value for name, value in os.environ.items() if name != "MESH_STORE"}
    # The address is reserved for documentation (RFC 5737).
    environment[variable] = form.format("192.0.2.1")
    ran = forking.meshc(["run", "main.mpl"], tmp_path, environment)
    assert re.fullmatch(r"Err\(Refused\(.*192\.0\.2\.1.*Set MESH_STORE.*\n", ran.stdout), ran.stderr
    assert not (tmp_path / ".mesh" / "store.db").exists()
