"""A program and its twin, in which every stored definition is renamed or moved with `@stored`."""

import ast
import os
import sqlite3
from contextlib import closing
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from meshc.optimize.pipeline import generate
from tests.support.forking import meshc

pytestmark = pytest.mark.slow

_PROJECTS = Path(__file__).with_name("renamed")
_REGISTRATIONS = ("Service", "EntityType", "call", "cast", "define_step", "define_workflow")
# The twin changes the state type of `Tally`, and the other omitted columns contain times.
_QUERIES = (
    "SELECT type, key FROM _mesh_store_states WHERE type <> 'Main.Tally'",
    "SELECT type, key, state_type, state FROM _mesh_store_states"
    " WHERE type IN ('Main.Order', 'Main.Visits')",
    "SELECT key, timer, handler, signature, arguments FROM _mesh_store_messages"
    " WHERE type = 'Main.Order'",
    "SELECT key, id, digest, reply FROM _mesh_store_requests WHERE key = CAST('sa' AS blob)",
)


def serialized_names(project: str) -> set[object]:
    """Return the names, signatures and digests that the generated code passes to the runtime."""
    analysis = analyse_program(discover(str(_PROJECTS / project)))
    names: set[object] = set()
    for module in analysis.modules:
        for node in ast.walk(generate(module, analysis.effects, ())):
            if isinstance(node, ast.ClassDef):
                names.add(wire_form(node))
            elif isinstance(node, ast.Call) and ast.unparse(node.func).endswith(_REGISTRATIONS):
                texts = [arg.value for arg in node.args if isinstance(arg, ast.Constant)]
                stored = [k.value.value for k in node.keywords if k.arg == "stored_name"]
                names.add((*(stored or texts),))
    return names


def wire_form(cls: ast.ClassDef) -> tuple[object, ...]:
    facts: dict[str, Any] = {
        line.targets[0].id: ast.literal_eval(line.value)
        for line in cls.body
        if isinstance(line, ast.Assign)
        and line.targets[0].id not in ("mesh_derives", "mesh_defaults")
    }
    if "mesh_tag" in facts:
        members = facts.get("mesh_stored_name", facts["mesh_name"])
    else:
        members = facts.get("mesh_stored_fields", facts["__slots__"])
    optional = facts.get("mesh_optional", {}).values()
    return facts["mesh_type"], facts.get("mesh_shape"), members, *optional


def test_twin_has_the_same_names_signatures_and_digests() -> None:
    before = serialized_names("before")
    assert ("add", "(Main.Line) -> Main.Status") in before
    assert before - serialized_names("after") == {("set", "(Int)")}


def run(store: Path, *arguments: str, resume: str = "") -> CompletedProcess[str]:
    environment = {**os.environ, "MESH_STORE": f"sqlite:{store}", "RESUME": resume}
    return meshc([*arguments], _PROJECTS, environment)


def rows(store: Path) -> list[set[Any]]:
    with closing(sqlite3.connect(store)) as database:
        return [set(database.execute(query)) for query in _QUERIES]


def test_twin_writes_the_same_bytes_and_continues_the_store(tmp_path: Path) -> None:
    store, other = tmp_path / "before.db", tmp_path / "after.db"
    output = 'charging\nName<Main.Till>("till") Group<Main.Page<Main.Status>>("pages")\n'
    assert run(store, "run", "before").stdout == run(other, "run", "after").stdout == output
    assert all(rows(store)) and rows(store) == rows(other)

    # The JSON has the source names of the twin, and the command takes the stored name.
    signal = ["signal", "checkout", "1", "approval", '{"amount": 1}', "--project", "after"]
    signalled = run(store, "workflows", *signal)
    assert signalled.returncode == 0, signalled.stderr
    with closing(sqlite3.connect(store)) as database, database:
        database.execute("UPDATE _mesh_store_messages SET due = 0 WHERE type = 'Main.Order'")
    resumed = run(store, "run", "after", resume="yes")
    item = 'Item { high: 1, low: 2, comment: "none" }'
    assert resumed.stdout.splitlines() == [
        f"Closed({item})",
        f"Basket {{ sheet: Sheet {{ rows: [{item}] }}, phases: [Nothing, Open({item}), "
        f"Closed({item})], toll: Some(Toll {{ amount: 3 }}) }}",
        f"Ok([Open({item}), Closed({item}), Closed({item})])",
        "[7 visit]",
    ], resumed.stderr
    assert "entity call failed: Purchase.fail panicked" in resumed.stderr
    assert "Order" not in resumed.stderr
    assert rows(store)[0] == rows(other)[0]
