"""Each listener overrides only declared events, and the runtime emits each declared event.

An event has a default, so mypy would accept a listener whose method is never called.
"""

import ast
import re
from pathlib import Path

import pytest

from meshrt.durable.entities.rules.instrument import EntityInstrument
from meshrt.durable.workflows.engine.instrument import WorkflowInstrument

RUNTIME = Path(__file__).parents[2] / "meshrt"


def public_members(cls: ast.ClassDef) -> set[str]:
    names = [node.name for node in cls.body if isinstance(node, ast.FunctionDef)]
    names += [ast.unparse(node.targets[0]) for node in cls.body if isinstance(node, ast.Assign)]
    return {name for name in names if not name.startswith("_")}


@pytest.mark.parametrize(
    ("package", "base"), [("entities", EntityInstrument), ("workflows", WorkflowInstrument)]
)
def test_declared_emitted_and_handled_events_are_the_same(package: str, base: type) -> None:
    paths = [
        path for name in (f"durable/{package}", "sim") for path in (RUNTIME / name).rglob("*.py")
    ]
    sources = [path.read_text() for path in paths]
    handled = {
        name
        for source in sources
        if f"({base.__name__}):" in source
        for node in ast.walk(ast.parse(source))
        if isinstance(node, ast.ClassDef) and base.__name__ in map(ast.unparse, node.bases)
        for name in public_members(node)
    }
    declared = {name for name in vars(base) if not name.startswith("_")}
    assert handled == declared, "declare each handled event, and handle each declared one"
    text = "".join(sources)
    unused = {name for name in handled if f"instrument.{name}" not in text}
    assert not unused, "emit these events, or remove them"


def test_simulator_imports_each_module_that_registers_a_patch_or_a_listener() -> None:
    sources = {
        ".".join(path.relative_to(RUNTIME / "sim").with_suffix("").parts): path.read_text()
        for path in (RUNTIME / "sim").rglob("*.py")
    }
    text = "".join(sources.values())
    for name, source in sources.items():
        if "@patches." in source and f'"{name}"' not in sources["run"]:
            package, _, module = f"meshrt.sim.{name}".rpartition(".")
            imports = rf"from {package}(\.{module} import| import .*\b{module}\b)"
            assert re.search(imports, text), f"add `{name}` to `_SUBJECTS` in meshrt/sim/run.py"
