"""The output of `meshc observe` for entities and the keys of sharded services."""

import textwrap

from meshc.cli.output.text import size_text, table
from meshc.tools.dashboard.cluster_keys import ClusterKeys
from meshc.tools.dashboard.replies import KeyFigures, KeyState

_STATE_WIDTH = 100


def ranking_lines(ranking: ClusterKeys, order: str) -> list[str]:
    """Format the busiest or the largest keys, after the reasons why the list is incomplete."""
    lines = [f"without the keys of {node}: {error}" for node, error in ranking.errors.items()]
    if ranking.unmeasured:
        lines.append(f"no time to measure {ranking.unmeasured} sharded keys")
    if not ranking.keys:
        if order == "memory":
            return [*lines, "no key is in memory"]
        return [*lines, "no key is busy" if ranking.has_times else "no CPU usage is measured yet"]
    # The key is last, because it can be longer than the screen is wide.
    columns = "kind", "status", "time", "turns", "queue", "size", "key"
    rows = [(key.node, *map(key_fields(key).__getitem__, columns)) for key in ranking.keys]
    return lines + table([("node", *columns), *rows])


def key_fields(key: KeyFigures) -> dict[str, str]:
    """Format the figures of a key."""
    place = "stored" if key.kind == "entity" else "in memory"
    return {
        "key": key.name,
        "kind": key.kind,
        "status": key.status,
        "time": "-" if key.time is None else f"{key.time:.0%}",
        "turns": "-" if key.turns is None else f"{key.turns:.0f}/s",
        "queue": str(key.queue),
        "size": "-" if key.size is None else f"{size_text(key.size)} {place}",
    }


def state_lines(key: KeyFigures, state: KeyState | None) -> list[str]:
    """Format the state of a key, or the reason why it is not shown."""
    if state is not None and state.text is not None:
        note = (
            f" (not committed yet: {state.uncommitted} of its turns)" if state.uncommitted else ""
        )
        return [f"state{note}:", *(f"  {line}" for line in textwrap.wrap(state.text, _STATE_WIDTH))]
    if state is None and key.state_type is not None:
        return [f"state: {key.state_type}; use --show-values to see it"]
    advice = "; `meshc entities show` reads the store" if key.kind == "entity" else ""
    return [f"state: none in memory{advice}"]
