"""Which parts may import which, and what a start may load.

The direction of imports keeps the parts readable one by one: a part knows only those below
it. What is loaded at a start decides how long it takes.
"""

from __future__ import annotations

import ast
import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

# Part of a package (its file or folder) and the parts of the same package it may import.
COMPILER = {
    "source": set(),
    "manifest": {"source", "diagnostics"},
    "discovery": {"manifest"},
    "diagnostics": {"source"},
    "syntax": {"source", "diagnostics", "discovery"},
    "modules": {"discovery", "manifest", "source", "syntax", "diagnostics"},
    "types": {"source", "syntax", "diagnostics", "modules"},
    "effects": {"syntax", "types"},
    "ranges": {"syntax", "types"},
    "lower": {"source", "syntax", "types", "effects", "ranges", "modules"},
    "build": {
        "source",
        "discovery",
        "syntax",
        "diagnostics",
        "modules",
        "types",
        "effects",
        "lower",
    },
    "signatures": {"source", "syntax", "diagnostics", "types", "build"},
    "bindings": {"build", "discovery", "syntax", "modules", "types", "effects", "ranges", "lower"},
    "analysis": {"source", "discovery", "syntax", "diagnostics", "modules", "types"},
    "server": {
        *("source", "discovery", "syntax", "diagnostics", "modules", "types", "analysis"),
        "formatting",
    },
    "importer": {"build", "discovery", "diagnostics", "bindings"},
    "site": {"source", "syntax", "types", "analysis"},
    "repl": {
        *("source", "discovery", "syntax", "diagnostics", "modules", "types", "lower", "build"),
        "analysis",
    },
    "formatting": {"source", "syntax"},
    "grammars": {"syntax"},
    "cli": {
        *("source", "syntax", "build", "discovery", "diagnostics", "modules", "importer", "site"),
        *("signatures", "bindings", "analysis", "server", "formatting", "manifest", "repl"),
    },
    "pytest_plugin": {"cli", "importer", "diagnostics", "discovery", "modules", "source", "syntax"},
    "__main__": {"cli"},
    "__init__": set(),
}
RUNTIME = {
    "values": set(),
    "library": set(),
    "library_types": set(),
    "output": set(),
    "aside": set(),
    "calendar": set(),
    "panics": {"values", "output"},
    "stack": set(),
    "collector": set(),
    "debugger": {"aside", "library", "process", "std"},
    "process": {"library", "values", "panics", "stack", "collector", "output", "aside"},
    "cores": {"library", "process", "values", "panics", "stack", "collector", "program"},
    "node": {"process", "values", "panics", "output"},
    "sockets": {"process", "panics", "output", "node"},
    "web": {"log", "json", "sockets", "process", "values", "output", "panics"},
    "json": {"values"},
    "log": {"json", "output"},
    "regex": {"aside", "library"},
    "row": {"values", "std"},
    "continuity": {"process", "node", "web", "values"},
    "python": {"process", "values", "panics", "json"},
    "sql": {"sockets", "process", "values", "panics", "output", "row", "std"},
    "testing": {"values"},
    "std": {
        *("testing", "library", "process", "values", "node", "json", "regex", "panics", "output"),
        *("log", "sockets", "web", "sql", "continuity", "calendar", "aside", "cores"),
        *("repl", "debugger"),
    },
    "program": {"process", "panics", "stack", "collector"},
    "repl": {"process", "values", "panics", "output", "program", "node"},
    "__init__": set(),
}

# The floors of the large parts, from the ground up: each file or folder may import only from those
# before it.
FLOORS = {
    "meshc.syntax": (
        *(
            "tree",
            "walk",
            "tail_calls",
            "depth",
            "kinds",
            "problems",
            "lexer",
            "testing_words",
            "doc_comments",
            "branches",
        ),
        *(
            "structure",
            "rescanning",
            "kept_layouts",
            "line_ends",
            "layout",
            "kept_items",
            "literals",
            "engine",
            "grammar",
            "builder",
            "mistakes",
            "parser",
        ),
        "tail_calls",
    ),
    "meshc.manifest": ("places", "schema", "requirements", "lock", "graph", "installed"),
    "meshc.tools.formatter": (
        *("comments", "document", "printer", "spacing", "rules", "lists", "expressions"),
        *("blocks", "items", "checking", "file"),
    ),
    "meshc.types": (
        *("terms", "environment", "typed", "constraints", "dictionaries", "matching"),
        *("foreign", "declarations", "resolution", "expressions", "bodies", "changed_names"),
        *("kept_groups", "infer", "entry", "specialised"),
    ),
    "meshc.tools.ide": (
        *(
            "symbols",
            "words",
            "meanings",
            "name_table",
            "names",
            "faces",
            "workspace",
            "descriptions",
        ),
        *("members", "hints", "mailboxes", "waiting", "supervision", "documented"),
    ),
    "meshc.lower": (
        *(
            "python",
            "core",
            "constants",
            "constructors",
            "foreign",
            "library_bodies",
            "json",
            "dictionaries",
            "matching",
        ),
        *("loops", "refining", "ownership", "unboxing"),
        *("expressions", "definitions", "module"),
    ),
    "meshc.bindings": (
        *("names", "context", "hints", "conversions", "routine", "definitions", "modules", "stubs"),
    ),
    "meshrt.web.http": (
        *("heads", "bodies", "cookies", "response", "answers", "connection", "files", "streams"),
        *("uploads", "middleware", "routes", "dispatching", "server"),
    ),
    "meshrt.web.websocket": (
        *("frames", "handshake", "pace", "handles", "rooms", "departure"),
        *("connection", "route", "server", "client"),
    ),
    "meshrt.continuity": (
        *("record", "placement", "journal", "ledger", "requests", "working"),
        *("reports", "member", "routes", "startup", "questions"),
    ),
    "meshrt.multicore": (
        *("library", "marks", "travelling", "pool", "requests", "worker", "workers", "driver"),
        *("experience", "jobs", "mapping"),
    ),
    "meshrt.python": (
        *("errors", "convert", "failure", "packages", "managers", "thread", "thread_managers"),
        *("untyped", "address", "actor", "trio", "asyncio"),
        *("apart", "host", "calls", "inbox", "schema", "classes", "client"),
    ),
    "meshrt.calendar": ("civil", "moment", "pattern", "zones", "writing", "reading"),
    "meshrt.sockets": ("hub", "connection", "tls", "listener"),
    "meshrt.node": (
        *("wire", "state", "remote", "refusals", "bootstrap", "discovery", "inquiry"),
        *(
            "sending",
            "requests",
            "performing",
            "receiving",
            "operators",
            "finding",
            "driver",
            "api",
        ),
    ),
}


def imports_of(file: Path) -> set[str]:
    """The full names of the modules that a file imports, anywhere in it."""
    found: set[str] = set()
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            found.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            assert node.level == 0, f"{file}: relative import"
            for alias in node.names:
                member = f"{node.module}.{alias.name}"
                found.add(member if is_module(member) else node.module or "")
    return found


def is_module(name: str) -> bool:
    path = ROOT / name.replace(".", "/")
    return path.is_dir() or path.with_suffix(".py").is_file()


def files_of(package: str) -> list[Path]:
    return sorted((ROOT / package).rglob("*.py"))


@pytest.mark.parametrize(("package", "rules"), [("meshc", COMPILER), ("meshrt", RUNTIME)])
def test_direction_of_imports(package: str, rules: dict[str, set[str]]) -> None:
    wrong = []
    for file in files_of(package):
        part = file.relative_to(ROOT / package).parts[0].removesuffix(".py")
        assert part in rules, f"{file}: say in this test what `{part}` may import"
        for name in imports_of(file):
            path = name.split(".")
            if path[0] == package and len(path) > 1 and path[1] not in rules[part] | {part}:
                wrong.append(f"{file.relative_to(ROOT)} imports {name}")
    assert wrong == []


@pytest.mark.parametrize("package", FLOORS)
def test_floors(package: str) -> None:
    floors = FLOORS[package]
    parts = {
        file.relative_to(ROOT / package.replace(".", "/")).parts[0] for file in _below(package)
    }
    assert {part.removesuffix(".py") for part in parts} - {"__init__"} == set(floors)
    wrong = []
    for file in _below(package):
        part = file.relative_to(ROOT / package.replace(".", "/")).parts[0].removesuffix(".py")
        for name in imports_of(file) if part != "__init__" else ():
            other = name.removeprefix(package + ".").split(".")[0]
            if name.startswith(package + ".") and floors.index(other) > floors.index(part):
                wrong.append(f"{file.relative_to(ROOT)} imports {name}, which is above it")
    assert wrong == []


def _below(package: str) -> list[Path]:
    return sorted((ROOT / package.replace(".", "/")).rglob("*.py"))


def test_no_files_of_the_compiler_import_each_other_in_a_circle() -> None:
    """But for expressions and definitions, which contain one another, as in the grammar."""
    files = {module_name(file): file for file in files_of("meshc")}
    imported = {name: imports_of(file) & files.keys() - {name} for name, file in files.items()}
    imported["meshc.syntax.tree.expressions"] -= {"meshc.syntax.tree.definitions"}
    while ready := {name for name, others in imported.items() if not others & imported.keys()}:
        imported = {name: others for name, others in imported.items() if name not in ready}
    assert sorted(imported) == []


def module_name(file: Path) -> str:
    return ".".join(file.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")


def test_the_two_halves_of_a_node() -> None:
    """The wire knows no rules; the rules know messages and names, and no more of a connection than
    its interface."""
    data = tuple(f"meshrt.node.wire.{name}" for name in ("messages", "names", "connection"))
    for half, allowed in (("wire", ()), ("state", data)):
        wrong = [
            f"{file.relative_to(ROOT)} imports {name}"
            for file in files_of(f"meshrt/node/{half}")
            for name in imports_of(file)
            if name.startswith("meshrt.node")
            and not name.startswith((f"meshrt.node.{half}", *allowed))
        ]
        assert wrong == []


def test_the_rules_of_a_node_load_no_connection() -> None:
    code = "import sys, meshrt.node.state.cluster; print(*sys.modules)"
    done = subprocess.run(
        [sys.executable, "-c", code], cwd=ROOT, capture_output=True, text=True, check=True
    )
    wire = {name for name in done.stdout.split() if name.startswith("meshrt.node.wire.")}
    assert wire == {"meshrt.node.wire.messages", "meshrt.node.wire.names"}


def test_the_runtime_does_not_know_the_compiler() -> None:
    wrong = [
        str(file.relative_to(ROOT))
        for file in files_of("meshrt")
        if any(name.split(".")[0] == "meshc" for name in imports_of(file))
    ]
    assert wrong == []


def test_the_compiler_uses_the_runtime_for_signatures_and_starting_only() -> None:
    allowed = (
        *("meshrt", "meshrt.library", "meshrt.library_types", "meshrt.std", "meshrt.loader"),
        "meshrt.multicore.portable_stdlib",  # what calls of the library do
        "meshrt.json.encode",  # texts of literals
        *("meshrt.regex.pattern", "meshrt.regex.syntax"),  # the check of literals
        *(
            "meshrt.node.admin_client",
            "meshrt.node.wire.cookies",
            "meshrt.node.wire.peer_log",
        ),  # meshc cluster
        *("meshrt.std.test", "meshrt.std.test_snapshots"),  # meshc test
        # fixtures of pytest
        *("meshrt.process", "meshrt.python", "meshrt.python.inbound_calls", "meshrt.std.node"),
        "meshrt.sql.migrations",  # meshc migrate
        # meshc repl, whose inputs run here, and meshc run --pdb
        *("meshrt.repl.evaluation", "meshrt.repl.process_queries", "meshrt.repl.remote"),
        *("meshrt.repl.tracing", "meshrt.std.line_reader"),
        *(
            "meshrt.system.stdio",
            "meshrt.crash_report",
            "meshrt.process.core.scheduler",
            "meshrt.debugger",
        ),
    )
    wrong = [
        f"{file.relative_to(ROOT)} imports {name}"
        for file in files_of("meshc")
        for name in imports_of(file)
        if name.split(".")[0] == "meshrt"
        and name not in allowed
        and not name.startswith("meshrt.values")
    ]
    assert wrong == []


# ------------------------------------------------------------------------------ warm starts

HEAVY = {
    "argparse",
    "ast",
    "asyncio",
    "cryptography",
    "dataclasses",
    "hashlib",
    "inspect",
    "parsimonious",
    "pathlib",
    "re",
    "tomllib",
    "trio",
    "typing",
    "zipfile",
}

PLAIN = """
struct Point do
  x :: Int
end

fn main() do
  println("${List.map([1, 2], fn n -> n + 1 end)} ${Point { x: 1 }} ${%{1 => "a"}}")
end
"""

ACTORS = """
actor idle() do
  receive do
    n -> println("${n}")
  end
end

fn main() do
  send(spawn(idle), 1)
end
"""


def loaded_by_warm_run(program: str, directory: Path) -> set[str]:
    """The modules that a second `meshc run` of a program loads, as a process of its own.

    Python starts with -S, so that what `site` loads for other packages does not count."""
    (directory / "p.mpl").write_text(program)
    script = (
        "import atexit, sys\n"
        f"sys.path[:0] = {[p for p in sys.path if p]!r}\n"
        f"sys.path.insert(0, {str(ROOT)!r})\n"
        "atexit.register(lambda: sys.stderr.write(' '.join(sys.modules)))\n"
        "from meshc.cli import main\n"
        "sys.exit(main(['run', 'p.mpl']))\n"
    )
    for _ in range(2):
        done = subprocess.run(
            [sys.executable, "-S", "-c", script],
            cwd=directory,
            env={**os.environ, "XDG_CACHE_HOME": str(directory / "cache")},
            capture_output=True,
            text=True,
            check=True,
            timeout=60,
        )
    return set(done.stderr.split())


def test_a_warm_start_of_a_plain_program_loads_next_to_nothing(tmp_path: Path) -> None:
    loaded = loaded_by_warm_run(PLAIN, tmp_path)
    assert "meshrt.loader" in loaded
    assert loaded & HEAVY == set()
    assert not any(
        name.startswith(("meshc.syntax", "meshc.types", "meshc.lower")) for name in loaded
    )
    assert not any(name.startswith(("meshrt.process", "meshrt.node")) for name in loaded)
    assert "meshrt.values.collections.map" in loaded
    assert (
        loaded & {"collections", "meshrt.values.collections.queue", "meshrt.values.hashing"}
        == set()
    )
    assert "meshrt.values.collections.custom_keys" not in loaded


def test_a_warm_start_with_actors_loads_no_compiler_and_no_cluster(tmp_path: Path) -> None:
    loaded = loaded_by_warm_run(ACTORS, tmp_path)
    assert "trio" in loaded
    assert loaded & {"parsimonious", "cryptography", "argparse", "msgpack"} == set()
    assert not any(
        name.startswith(("meshc.syntax", "meshc.types", "meshc.lower")) for name in loaded
    )
    assert not any(name.startswith("meshrt.node") for name in loaded)
