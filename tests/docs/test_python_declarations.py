"""Tests that `meshc check --python` reports nothing for the samples, templates and documents."""

from pathlib import Path

import pytest

from meshc.discovery import discover
from meshc.tools.ide.workspace import Workspace
from meshc.tools.python_signatures.checking import check_signatures
from tests.docs.code_blocks import BLOCKS, ROOT, Block
from tests.support.project_files import write_files

pytestmark = [pytest.mark.slow, pytest.mark.external]

FILES = [
    str(path.relative_to(ROOT))
    for directory in ("samples", "meshc/cli/templates")
    for path in sorted((ROOT / directory).rglob("*.mpl*"))
    if "@python" in path.read_text()
]
PROGRAMS = [
    pytest.param(block, blocks, id=block.place)
    for blocks in BLOCKS.values()
    for block in blocks
    if block.language == "mesh" and block.name != "wrong" and "@python" in block.text
]


def findings(path: Path) -> list[str]:
    inputs = discover(str(path))
    modules = [analysis.typed for analysis in Workspace(inputs).analyses().values()]
    assert any(module.foreign for module in modules)
    return [diagnostic.message for diagnostic in check_signatures(modules, inputs)]


@pytest.mark.parametrize("file", FILES)
def test_declarations_of_a_sample_or_template_match(file: str) -> None:
    assert findings(ROOT / file) == []


@pytest.mark.parametrize(("program", "blocks"), PROGRAMS)
def test_declarations_of_a_document_match(
    program: Block, blocks: list[Block], tmp_path: Path
) -> None:
    name = program.name if program.name.endswith(".mpl") else "program.mpl"
    files = {block.name: block.text for block in blocks if "." in block.name}
    write_files(tmp_path, {**files, name: program.text})
    assert findings(tmp_path / name) == []
