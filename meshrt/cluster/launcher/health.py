"""The health and the metrics of all nodes, combined into one response. It performs no I/O."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

_LABEL = "node_index"


@dataclass(frozen=True)
class NodeHealth:
    """The health of one node.

    Attributes:
        status: The status of the node's own `/readyz`, or `unresponsive`, `restarting`, `refused`,
            `finished` or `stopped`.
        pid: The ID of the node's OS process, or None if it has none.
        restarts: The number of restarts since the launcher has started.
        failing: The names of the checks that failed when they last ran.
        reason: The reason why the node has not taken its share of the keys, or "".
        is_new: Whether the node is in the first seconds of its first run.
        is_first_join: Whether the node has sharded services, and none of its runs has taken its
            share of the keys.
    """

    name: str
    status: str
    pid: int | None = None
    restarts: int = 0
    failing: Sequence[str] = ()
    reason: str = ""
    is_new: bool = False
    is_first_join: bool = False

    @property
    def delays_launcher(self) -> bool:
        """Whether the launcher is not ready because of this node, even if another one is ready."""
        return self.is_first_join or (self.is_new and self.status == "starting")


def overall_status(nodes: Sequence[NodeHealth], *, is_stopping: bool) -> str:
    """Return `starting`, `ready`, `failing` or `stopping` for the launcher as a whole.

    One ready node is enough, because the nodes accept connections from the same sockets.
    """
    if is_stopping:
        return "stopping"
    # A rolling update must not replace a whole launcher with one whose first node is ready.
    deciding = [node for node in nodes if node.delays_launcher] or nodes
    statuses = {node.status for node in deciding} - {"finished"}
    if "ready" in statuses:
        return "ready"
    return "starting" if statuses == {"starting"} else "failing"


def health_json(status: str, nodes: Sequence[NodeHealth]) -> bytes:
    """Return the body of a probe's response."""
    members = ("name", "status", "pid", "restarts", "failing")
    document = {
        "status": status,
        "failing": sorted({name for node in nodes for name in node.failing}),
        "nodes": [
            {member: getattr(node, member) for member in members}
            | ({"reason": node.reason} if node.reason else {})
            for node in nodes
        ],
    }
    return json.dumps(document, separators=(",", ":")).encode()


def labelled_families(text: str, number: int) -> list[tuple[str, str]]:
    """Split the metrics of node `number` into families, and add the number to each sample.

    `text` is the output of `prometheus_client`. Each result has the family's `HELP` and `TYPE`
    lines, and its samples.
    """

    def labelled(match: re.Match[str]) -> str:
        return f'{match[1]}{{{_LABEL}="{number}"{"," if match[2] == "{" else "} "}'

    # A duplicate label would invalidate the whole scrape. Prometheus renames labels in this way.
    text = re.sub(f'(?<=[{{,]){_LABEL}="', f'exported_{_LABEL}="', text)
    text = re.sub(r"(?m)^([\w:]+)([{ ])", labelled, text)
    parts = re.split(r"(?m)^(# HELP .*\n# TYPE .*\n)", text)
    return list(zip(parts[1::2], parts[2::2], strict=True))


def merged_metrics(
    nodes: Sequence[NodeHealth], replies: Mapping[int, Sequence[tuple[str, str]]]
) -> bytes:
    """Return the metrics of all nodes in the Prometheus text format.

    `replies` has the `labelled_families` of the nodes that have replied, by index from 0.
    """
    # The format requires that the samples of a family are adjacent, and follow a single header.
    families: dict[str, list[str]] = {}
    for index in sorted(replies):
        for header, samples in replies[index]:
            families.setdefault(header.split()[2], [header]).append(samples)

    def add(name: str, kind: str, help_: str, index: int, value: int) -> None:
        family = families.setdefault(name, [f"# HELP {name} {help_}\n# TYPE {name} {kind}\n"])
        family.append(f'{name}{{{_LABEL}="{index + 1}"}} {value:.1f}\n')

    for index, node in enumerate(nodes):
        add("mesh_launcher_restarts_total", "counter", "Restarts of a node.", index, node.restarts)
        if index not in replies and node.status != "finished":
            # The target is still up, so only this series can raise an alert about the node.
            add("mesh_ready", "gauge", "Whether the node is ready.", index, 0)
    return "".join(part for family in families.values() for part in family).encode()
