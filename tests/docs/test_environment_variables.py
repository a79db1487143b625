"""Every environment variable is documented, for users or for contributors."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from meshrt.system import settings
from tests.support.environment import only_variables

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs/reference/environment-variables.md"
CONTRIBUTING = ROOT / "docs/CONTRIBUTING.md"

NAME = re.compile(r"[A-Z][A-Z0-9_]+")
MESH_NAME = re.compile(r"MESH_[A-Z_]*[A-Z]")

# Mesh sets a default for git, which the inherited environment overrides.
INDIRECT = {"GIT_ALLOW_PROTOCOL"}
"""Variables whose reads `keys_read` cannot find. Any string literal with the name counts."""

MAY_READ = re.compile(
    r"environ(ment)?(\[|\.(get|setdefault|pop)\()|\bin (os\.)?environ|getenv|[\"']MESH_|"
    + "|".join(INDIRECT)
)
"""A pattern that every module with a read contains. Parsing the others would take seconds."""


def is_environment(node: ast.expr) -> bool:
    match node:
        case ast.Name("environ" | "environment") | ast.Attribute(ast.Name("os"), "environ"):
            return True
    return False


def keys_read(node: ast.AST) -> Iterator[ast.expr]:
    """Yield the key expression if `node` looks up an environment variable."""
    match node:
        case ast.Call(ast.Attribute(ast.Name("os"), "getenv") | ast.Name("getenv"), [key, *_]):
            yield key
        case (
            ast.Call(ast.Attribute(mapping, "get" | "setdefault" | "pop"), [key, *_])
            | ast.Subscript(mapping, key, ast.Load())
            | ast.Compare(key, [ast.In() | ast.NotIn()], [mapping])
        ) if is_environment(mapping):
            yield key


def read_by_python(source: str) -> set[str]:
    """Return the variables that a Python module reads.

    Every string literal that is a `MESH_*` name counts too, because a module may define a name
    that another module looks up.
    """
    if not MAY_READ.search(source):
        return set()
    nodes = list(ast.walk(ast.parse(source)))
    constants: dict[str, str] = {}
    found = set()
    for node in nodes:
        match node:
            case ast.Assign([ast.Name(name)], ast.Constant(str(value))) | ast.AnnAssign(
                ast.Name(name), _, ast.Constant(str(value))
            ):
                constants[name] = value
            case ast.Constant(str(value)) if value in INDIRECT or MESH_NAME.fullmatch(value):
                found.add(value)
    for node in nodes:
        for key in keys_read(node):
            match key:
                case ast.Constant(str(value)):
                    found.add(value)
                case ast.Name(name) if name in constants:
                    found.add(constants[name])
    return found


def read_by_shell(source: str) -> set[str]:
    """Return the uppercase variables that a shell script expands but does not assign."""
    expanded = re.findall(rf"\$\{{?({NAME.pattern})", source)
    assigned = re.findall(rf"\b({NAME.pattern})=", source)
    # Every login shell has PWD and HOME.
    return set(expanded) - {*assigned, "PWD", "HOME"}


def read_by_project() -> set[str]:
    found = set(settings.DECLARED)
    for folder in ("meshc", "meshrt", "scripts"):
        for path in (ROOT / folder).rglob("*.py"):
            found |= read_by_python(path.read_text())
    for path in (ROOT / "scripts").iterdir():
        if path.is_file() and path.suffix in ("", ".sh"):
            source = path.read_text()
            is_python = "python" in source.partition("\n")[0]
            found |= read_by_python(source) if is_python else read_by_shell(source)
    # Tests set many variables for the code under test. Only the suite's own settings count.
    lookup = re.compile(r'environ(?:\.get\(|\[)"(MESH_\w+)"(?!\] =)|"(MESH_\w+)" (?:not )?in os\.')
    for path in (ROOT / "tests").rglob("*.py"):
        if path != Path(__file__) and '"MESH_' in (source := path.read_text()):
            found |= {match[1] or match[2] for match in lookup.finditer(source)}
    return found


def documented(page: Path) -> set[str]:
    """Return the variables in the first column of the tables of `page`."""
    cells = re.findall(r"^\| (`.*?) \|", page.read_text(), re.MULTILINE)
    return {name for cell in cells for name in re.findall(f"`({NAME.pattern})`", cell)}


@pytest.mark.slow
def test_every_variable_that_the_code_reads_is_documented() -> None:
    read = read_by_project()
    assert read - documented(PAGE) - documented(CONTRIBUTING) == set()
    assert documented(CONTRIBUTING) - read == set()


def test_page_has_the_default_store() -> None:
    with only_variables():
        assert f"| `sqlite:{settings.STORE.default_path}` |" in PAGE.read_text()


def test_documented_variables_cause_no_warning() -> None:
    undeclared = (documented(PAGE) | documented(CONTRIBUTING)) - settings.DECLARED.keys()
    with only_variables(**dict.fromkeys(undeclared, "1")):
        assert settings.check() == []


def test_scanner_finds_each_form_of_lookup() -> None:
    source = """
KEY = "BY_CONSTANT"
os.environ.get(KEY), os.getenv("GETENV"), environment["INDEX"], "MEMBER" in os.environ
os.environ["WRITTEN"] = headers.get("UNRELATED")
"""
    assert read_by_python(source) == {"BY_CONSTANT", "GETENV", "INDEX", "MEMBER"}
    assert read_by_shell('OWN=1; echo "$OWN $PLAIN ${BRACED:-} $lower"') == {"PLAIN", "BRACED"}
