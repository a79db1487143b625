"""The list of all checks."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final

from meshrt.store.conformance import (
    commits,
    journals,
    members,
    messages,
    repairs,
    runs,
    schemas,
    states,
    views,
)
from meshrt.store.conformance.nodes import Nodes

Check = Callable[[Nodes], Awaitable[None]]

CHECKS: Final[dict[str, Check]] = {
    name.removeprefix("check_"): function
    for module in (members, commits, states, messages, journals, runs, repairs, schemas, views)
    for name, function in vars(module).items()
    if name.startswith("check_")
}
"""The checks by name. The first needs a database without tables, and creates them."""
