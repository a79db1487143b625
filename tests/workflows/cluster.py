"""A cluster of real nodes that run `shop/main.mpl` against one provider."""

import json
from collections.abc import Sequence
from contextlib import ExitStack, closing
from pathlib import Path

from tests.cluster.mesh_programs import SLOWDOWN, describe_all
from tests.cluster.store_cluster import Application, Node, Store, StoreCluster, wait_until
from tests.workflows import evidence
from tests.workflows.provider import Provider

PATIENCE = 180.0 * SLOWDOWN
"""The seconds after which a wait for runs fails. It outlasts the backoffs of a saga."""

_DEFINITION = "# The newer builds add this step.\n"
_INSURE = '@step fn insure(order :: String) -> String ! String = post("insure", order)\n'
_CALL = "  # The newer builds call it here.\n"

_BUILDS: dict[str, dict[str, str]] = {
    "old": {},
    "patched": {
        _DEFINITION: _INSURE,
        _CALL: '  if Workflow.patched("insurance") do\n    insure(order)?\n    ()\n  end\n',
    },
    "unpatched": {_DEFINITION: _INSURE, _CALL: "  insure(order)?\n"},
}


class Shop(StoreCluster):
    """The nodes of the shop, and their `provider`."""

    APPLICATION = Application(Path(__file__).with_name("shop"), _BUILDS)

    def __init__(
        self,
        resources: ExitStack,
        folder: Path,
        store: Store,
        lease: float,
        environment: dict[str, str],
    ) -> None:
        self.provider = resources.enter_context(closing(Provider()))
        environment = environment | {"PROVIDER": self.provider.url}
        super().__init__(resources, folder, store, lease, environment)

    def _has_joined(self, node: Node) -> bool:
        return node.ask("report", "member") != "0"

    def keep_files(self) -> str:
        self.provider.write_log(self.folder / "history")
        return super().keep_files()

    def replace(self, node: Node, build: str) -> None:
        """Stop a node with SIGTERM, and start one with `build` in its place."""
        size, self.build = len(self.nodes), build
        node.drain()
        self.grow(size)

    def gather(self, command: str, ids: Sequence[str], node: Node | None = None) -> dict[str, str]:
        """Return the results of a command for all `ids`, which by default the oldest node runs."""
        text = (node or self.nodes[0]).ask(*command.split(), *ids, timeout=PATIENCE)
        return dict(zip(ids, json.loads(text), strict=True))

    def count_runs(self, *states: str) -> int:
        """Return the number of runs in these stored states."""
        names = ", ".join(map(repr, states))
        query = f"SELECT count(*) FROM _mesh_store_runs WHERE state IN ({names})"
        return int(self.rows(query)[0][0] or 0)

    def wait_for_runs(self, state: str, count: int) -> None:
        """Wait until exactly `count` runs are in a stored state."""
        wait_until(lambda: self.count_runs(state) == count, f"{count} runs are {state}", PATIENCE)

    def assert_no_repeats(self, prefix: str) -> str:
        """Assert that no request with such a subject was repeated, and return a summary.

        A busy machine can stall a node for longer than its lease, which excuses repetitions.
        """
        repeats = evidence.repeats(self.provider.requests(prefix))
        logs = "".join(line for node in self.started for line in node.errors)
        assert not repeats or "will run again" in logs or "was evicted" in logs, repeats
        return f"repeated {len(repeats)} after a STALL" if repeats else "repeated none"

    def assert_no_crashes(self) -> None:
        """Assert that no node has logged an internal error."""
        assert not self.crashes(), "\n".join([*self.crashes()[:20], describe_all()])
