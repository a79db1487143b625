"""The run-time rule that keeps a step's call in the node if it shares state with the node's calls.

The compiler applies the rule to the calls that it can see (W0012). It cannot see the imports of
Python files, a function value that another process calls, or a call from another program.
"""

from __future__ import annotations

import sys
from typing import Final

from meshrt import log
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.python.name_lookup import CALLED_NAMES

# The lazy imports of this module, for `meshrt.node.preload`.
__mesh_preload__ = ("meshrt.python.workers.import_graph", "meshrt.python.workers.module_variables")

# For the dotted names of a declaration: the size of `CALLED_NAMES` at their last check, or None if
# they stay in the node.
_checked: Final[dict[tuple[str, ...], int | None]] = {}

# The entries of `CALLED_NAMES` that are variables of `keep_passed_variables`.
_variables: Final[set[str]] = set()


def keep_passed_variables(steps: tuple[tuple[str, ...], ...]) -> None:
    """Keep the module variables in the node that pass values from one step to another.

    `steps` has the dotted names that each step may call in a worker.
    """
    if len(steps) > 1:
        from meshrt.python.workers.module_variables import passed_between

        _variables.update(passed_between(steps))
        CALLED_NAMES.update(_variables)


def stays_in_node(names: tuple[str, ...]) -> bool:
    """Return whether a declaration with these dotted names must not use a worker. Warns once."""
    size = _checked.get(names, 0)
    # The calls of a test are not those of its program.
    if size is None or size == len(CALLED_NAMES) or TEST_MODE.is_active:
        return size is None
    called = sorted(CALLED_NAMES)
    _checked[names] = len(called)
    for name in names:
        for other in called:
            if shared := _shared_package(name, other):
                _checked[names] = None
                CALLED_NAMES.update(names)
                _warn(name, other, shared)
                return True
    return False


def _shared_package(of_step: str, of_node: str) -> str:
    """Return a package whose state two dotted names may share, or ""."""
    named = {name.partition(".")[0] for name in (of_step, of_node)}
    if not named.isdisjoint(sys.stdlib_module_names):
        return ""
    from meshrt.python.workers.import_graph import own_locations, packages_of

    node = packages_of(of_node)
    common = packages_of(of_step).imported & node.imported
    # Most files import the same few libraries, so that alone does not imply shared state.
    return min(common & (named | node.changed) or filter(own_locations, common), default="")


def _warn(name: str, other: str, shared: str) -> None:
    link = "" if name == other else f", and both use `{shared}`"
    cause = (
        f"one step sets `{other}` and another reads it. Pass the value as an argument, or set it "
        "in `[python] setup`. If they share no value, add `:worker` to their declarations"
        if other in _variables
        else f"the node calls `{other}`{link}. Add `:worker` to their declarations if they need no "
        "state from the node, or else `:thread`"
    )
    text = (
        f"steps run `{name}` in the node instead of a worker process, because {cause} (see "
        "`meshc explain W0012`)"
    )
    log.report("warning", "mesh.python", text, prefix="Mesh warning: ")
