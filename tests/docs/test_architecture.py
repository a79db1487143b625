"""Checks that docs/internals and the docstrings of packages describe the code that exists."""

import ast
import re
from importlib import import_module
from pathlib import Path

import pytest
from importlinter.api import read_configuration

ROOT = Path(__file__).parents[2]
PAGES = sorted((ROOT / "docs/internals").glob("*.md"))
TEXT = "\n".join(page.read_text(encoding="utf-8") for page in PAGES)
DOTTED = sorted(set(re.findall(r"`(mesh(?:c|rt)(?:\.\w+)+)[`(]", TEXT)))
PATHS = sorted(set(re.findall(r"`((?:tests|docs|scripts|meshc|meshrt|samples)/[\w./]+)`", TEXT)))


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_index_links_to_page(page: Path) -> None:
    assert f"](internals/{page.name})" in (ROOT / "docs/README.md").read_text(encoding="utf-8")


@pytest.mark.parametrize("name", DOTTED)
def test_dotted_name_exists(name: str) -> None:
    parts, inside = name.split("."), list[str]()
    while not _is_module(parts):
        inside.insert(0, parts.pop())
    if not inside:
        # The file exists. Importing it could require an optional dependency.
        return
    found = import_module(".".join(parts))
    for part in inside:
        found = getattr(found, part)


def _is_module(parts: list[str]) -> bool:
    path = ROOT.joinpath(*parts)
    return path.is_dir() or path.with_suffix(".py").is_file()


@pytest.mark.parametrize("path", PATHS)
def test_path_exists(path: str) -> None:
    assert (ROOT / path).exists()


def _modules(package: str) -> set[str]:
    directory = ROOT.joinpath(*package.split("."))
    names = {path.stem for path in directory.glob("*.py")} - {"__init__", "__main__"}
    return names | {path.parent.name for path in directory.glob("*/__init__.py")}


def _first_column(page: str, header: str) -> list[str]:
    """Return the names in the first column of the page's first table that starts with `header`."""
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    table = text[text.index(f"\n| {header} |") :].partition("\n\n")[0]
    cells = [row.split("|")[1] for row in table.strip().splitlines()[2:]]
    return re.findall(r"`([\w.]+)`", " ".join(cells))


def _sources(pattern: str, *globs: str) -> set[str]:
    """Return the matches of `pattern` in the files that match any of the globs."""
    texts = [path.read_text(encoding="utf-8") for glob in globs for path in ROOT.glob(glob)]
    return set(re.findall(pattern, "\n".join(texts), re.MULTILINE))


@pytest.mark.parametrize("package", ["meshc", "meshrt"])
def test_docstring_lists_the_layers_from_the_bottom_up(package: str) -> None:
    contracts = read_configuration(str(ROOT / ".importlinter"))["contracts_options"]
    (layers,) = [each["layers"] for each in contracts if each.get("containers") == [package]]
    depths = {name: depth for depth, layer in enumerate(layers) for name in layer.split(" | ")}
    listed = re.findall(r"^(\w+)  ", import_module(package).__doc__ or "", re.MULTILINE)
    assert set(listed) == _modules(package)
    assert listed == sorted(listed, key=depths.__getitem__, reverse=True)


def test_runtime_page_lists_every_instrument() -> None:
    classes = _sources(
        r"^class (\w+Instrument)\b", "meshrt/**/instrument.py", "meshrt/process/*/*.py"
    )
    assert set(_first_column("internals/runtime.md", "Class")) == classes


@pytest.mark.slow
def test_protocol_lists_every_operation_of_clients() -> None:
    operations = _sources(
        r'^@(?:gateway\.)?operation\("(.+)"[,)]',
        "meshrt/**/*.py",
    )
    assert set(_first_column("reference/cluster-protocol.md", "Operation")) == operations


def test_package_docstring_that_lists_modules_lists_all_of_them() -> None:
    missing = {}
    for path in [*ROOT.glob("meshc/**/__init__.py"), *ROOT.glob("meshrt/**/__init__.py")]:
        package = ".".join(path.parent.relative_to(ROOT).parts)
        text = ast.get_docstring(ast.parse(path.read_text(encoding="utf-8"))) or ""
        modules = _modules(package)
        if len(modules.intersection(re.findall(r"^ *(\w+)/?  ", text, re.MULTILINE))) > 1:
            missing[package] = modules - set(re.findall(r"\w+", text))
    assert {"meshc.ranges", "meshc.types", "meshrt.cluster", "meshrt.process.core"} <= set(missing)
    assert {package: names for package, names in missing.items() if names} == {}
