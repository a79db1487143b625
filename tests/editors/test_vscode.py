"""The extension for VS Code: what it names is there, and it starts the right `meshc`."""

from __future__ import annotations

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


def test_every_file_that_it_names_is_there() -> None:
    package = read("package.json")
    contributes = package["contributes"]
    named = [
        package["main"],
        *(each["configuration"] for each in contributes["languages"]),
        *(each["path"] for each in contributes["grammars"]),
    ]
    assert [name for name in named if not (EXTENSION / name).is_file()] == []


@pytest.mark.parametrize(
    ("line", "more", "less"),
    [
        *(("fn main() do", True, False), ("  first :: rest ->", True, False)),
        *(("  call Add(n :: Int) :: Int do |state|", True, False), ("  else", True, True)),
        *(("  names.each(fn name -> println(name) end)", False, False), ("end", False, True)),
        *(("# what to do", False, False), ("  ending = 1", False, False)),
        ("  let x = f()  # do", False, False),
    ],
)
def test_indentation(line: str, more: bool, less: bool) -> None:
    rules = read("language-configuration.json")["indentationRules"]
    assert bool(re.search(rules["increaseIndentPattern"], line)) is more
    assert bool(re.search(rules["decreaseIndentPattern"], line)) is less


@pytest.mark.external
@pytest.mark.parametrize(
    ("setting", "there", "found"),
    [
        ("/own/meshc", [], "/own/meshc"),
        ("meshc", [], "meshc"),
        ("meshc", ["/usr/local/bin/meshc", "/work/.venv/bin/meshc"], "/work/.venv/bin/meshc"),
        ("meshc", ["/py/bin/meshc", "/work/.venv/bin/meshc"], "/py/bin/meshc"),
        ("meshc", ["/py/bin/meshc", "/env/bin/meshc"], "/env/bin/meshc"),
    ],
)
def test_which_meshc_is_started(setting: str, there: list[str], found: str) -> None:
    if shutil.which("node") is None:
        pytest.skip("there is no Node.js")
    script = (
        f"const {{ findMeshc }} = require({json.dumps(str(EXTENSION / 'meshc.js'))});"
        f"const there = {json.dumps(there)};"
        f"console.log(findMeshc({json.dumps(setting)}, ['/work'], '/py/bin/python',"
        " { VIRTUAL_ENV: '/env' }, (path) => there.includes(path)));"
    )
    printed = subprocess.run(["node", "-e", script], capture_output=True, text=True, check=True)
    assert printed.stdout.strip() == found
