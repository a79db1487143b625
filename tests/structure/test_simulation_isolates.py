"""The modules that all simulated machines share have no state of a node."""

import ast
import re
from collections.abc import Iterator
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import pytest

from meshrt.sim import patches
from meshrt.sim.code.isolates import SHARED, is_private
from meshrt.sim.run import _SUBJECTS

ROOT = Path(__file__).parents[2]

# These run in the simulator itself, and not on a machine.
SIMULATOR = ("meshrt.sim.report.", "meshrt.sim.run", "meshrt.sim.search.")

STATE = {
    "meshrt.values.calendar.format_codes._token_cache": "a cache of parsed formats",
    "meshrt.values.json.parse._scanners": "a cache of parsers",
    "meshrt.values.json.parsed_documents._entries": "a cache of parsed documents",
    "meshrt.cluster.wire.messages.MESSAGES": "filled at import",
    "meshrt.values.adt.TYPES": "exchanged when an isolate is entered",
    "meshrt.values.adt.CURSORS": "keyed by class",
    "meshrt.values.decimal._exact": "a constant that is created on first use",
    "meshrt.values.derived_equality._compiled": "a cache of code objects",
    "meshrt.values.number._SHORT_NUMBERS": "a cache of parsed numbers",
    "meshrt.values.preemption_marks.CALLS_IN_PLACE": "exchanged when an isolate is entered",
    "meshrt.values.preemption_marks.FOREIGN": "code objects, which all copies share",
    "meshrt.values.preemption_marks.PREEMPTIBLE": "code objects",
    "meshrt.values.preemption_marks.PREEMPTIBLE_IN_CALLBACK": "code objects",
    "meshrt.values.preemption_marks.PREEMPTIBLE_PASSTHROUGH": "code objects",
    "meshrt.values.slots.CLASS_HOOKS": "callbacks for each new class",
    "meshrt.values.structural.CUSTOM_EQUALITY": "keyed by class",
    "meshrt.values.structural.OWN_EQUALITY": "keyed by class",
    "meshrt.values.to_string.NEEDS_TYPES": "keyed by class",
    "meshrt.values.unknown_fields.EXTENDED_CLASSES": "keyed by class",
}
"""The mutable globals of shared modules, each with the reason why machines can share it."""


@pytest.fixture(scope="module")
def shared() -> dict[str, ast.Module]:
    names = {
        ".".join(path.relative_to(ROOT).with_suffix("").parts): path
        for path in (ROOT / "meshrt").rglob("*.py")
    }
    return {name: ast.parse(p.read_text()) for name, p in names.items() if not is_private(name)}


def imports(statements: list[ast.stmt]) -> Iterator[str]:
    for node in statements:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


def mutable_globals(tree: ast.Module) -> Iterator[str]:
    """Yield the names of empty containers, counters and variables that a function assigns."""
    for node in tree.body:
        if isinstance(node, ast.Assign | ast.AnnAssign) and node.value is not None:
            value = ast.unparse(node.value)
            if re.fullmatch(
                r"\[\]|\{\}|(set|deque|count|\w*([dD]ict|Dictionary|Set))\(\w*\)", value
            ):
                yield ast.unparse(node.targets[0] if isinstance(node, ast.Assign) else node.target)
        elif isinstance(node, ast.FunctionDef | ast.ClassDef):
            for inner in ast.walk(node):
                yield from inner.names if isinstance(inner, ast.Global) else ()


def test_a_new_module_is_private() -> None:
    for name in (
        "meshrt.new",
        "meshrt.cluster.wire.new",
        "meshrt.values_new",
        "mesh.main",
        "logging",
    ):
        assert is_private(name)
    assert not is_private("trio")


@pytest.mark.slow
def test_every_shared_module_exists(shared: dict[str, ast.Module]) -> None:
    assert [name for name in SHARED if not {name, f"{name}.__init__"} & shared.keys()] == []


def test_every_patched_module_exists_and_is_private() -> None:
    """The simulator would silently ignore a patch for a module that has moved."""
    for subject in _SUBJECTS:
        import_module(f"meshrt.sim.{subject}")
    assert patches.COPIES
    assert [name for name in patches.COPIES if not (is_private(name) and find_spec(name))] == []


def test_no_shared_module_binds_a_private_module(shared: dict[str, ast.Module]) -> None:
    """An import inside a function is allowed, because it finds the running machine's copy.

    A `lazy` import is not: it would bind the copy of the first machine that uses it.
    """
    found = [
        f"{name} imports {imported}"
        for name, tree in shared.items()
        # A lazy import in the simulator itself could first be used while a machine runs.
        for imported in imports(
            [node for node in tree.body if getattr(node, "is_lazy", 0)]
            if name.startswith(SIMULATOR)
            else tree.body
        )
        if is_private(imported)
    ]
    assert found == []


def test_lazy_import_counts_as_a_binding() -> None:
    source = "lazy from meshrt.process import api\nlazy import logging\ndef f():\n    import mesh"
    assert [*imports(ast.parse(source).body)] == ["meshrt.process.api", "logging"]


def test_shared_modules_have_only_the_known_state(shared: dict[str, ast.Module]) -> None:
    found = {
        f"{name}.{variable}"
        for name, tree in shared.items()
        if not name.startswith("meshrt.sim.")
        for variable in mutable_globals(tree)
    }
    assert found == STATE.keys()
