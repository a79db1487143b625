"""The VS Code extension: its manifest, its indentation rules and its search for `meshc`."""

import json
import re
import shutil
import subprocess
from typing import Any

import pytest

from tests.editors.samples import ROOT

EXTENSION = ROOT / "editors" / "vscode"


def read(name: str) -> Any:
    return json.loads((EXTENSION / name).read_text())


def test_every_file_in_the_manifest_exists() -> None:
    package = read("package.json")
    contributes = package["contributes"]
    named = [
        package["main"],
        *(each["configuration"] for each in contributes["languages"]),
        *(each["path"] for each in contributes["grammars"]),
    ]
    assert [name for name in named if not (EXTENSION / name).is_file()] == []


@pytest.mark.parametrize(
    ("line", "indents", "dedents"),
    [
        *(("fn main() do", True, False), ("  first :: rest ->", True, False)),
        *(("  call Add(n :: Int) :: Int do |state|", True, False), ("  else", True, True)),
        *(("  names.each(fn name -> println(name) end)", False, False), ("end", False, True)),
        *(("# what to do", False, False), ("  ending = 1", False, False)),
        ("  let x = f()  # do", False, False),
    ],
)
def test_indentation_rules_match_block_delimiters(line: str, indents: bool, dedents: bool) -> None:
    rules = read("language-configuration.json")["indentationRules"]
    assert bool(re.search(rules["increaseIndentPattern"], line)) is indents
    assert bool(re.search(rules["decreaseIndentPattern"], line)) is dedents


@pytest.mark.external
@pytest.mark.parametrize(
    ("setting", "existing", "found"),
    [
        ("/own/meshc", [], "/own/meshc"),
        ("meshc", [], "meshc"),
        ("meshc", ["/usr/local/bin/meshc", "/project/.venv/bin/meshc"], "/project/.venv/bin/meshc"),
        ("meshc", ["/py/bin/meshc", "/project/.venv/bin/meshc"], "/py/bin/meshc"),
        ("meshc", ["/py/bin/meshc", "/env/bin/meshc"], "/env/bin/meshc"),
    ],
)
def test_extension_finds_meshc_in_order_of_precedence(
    setting: str, existing: list[str], found: str
) -> None:
    if shutil.which("node") is None:
        pytest.skip("Node.js is not installed")
    script = (
        f"const {{ findMeshc }} = require({json.dumps(str(EXTENSION / 'meshc.js'))});"
        f"const there = {json.dumps(existing)};"
        f"console.log(findMeshc({json.dumps(setting)}, ['/project'], '/py/bin/python',"
        " { VIRTUAL_ENV: '/env' }, (path) => there.includes(path)));"
    )
    printed = subprocess.run(["node", "-e", script], capture_output=True, text=True, check=True)
    assert printed.stdout.strip() == found
