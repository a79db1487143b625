"""Files that cannot import `meshc.__version__` repeat the same version."""

from pathlib import Path

import pytest

from meshc import __version__

ROOT = Path(__file__).parents[2]

# Editor extensions need a semantic version, which cannot have a suffix such as `.dev0`.
RELEASE = __version__.partition(".dev")[0]

MENTIONS = {
    "README.md": f"is at version {__version__}.",
    "editors/README.md": f"mesh-{RELEASE}.vsix",
    "editors/tree-sitter/tree-sitter.json": f'"version": "{RELEASE}"',
    "editors/vscode/package.json": f'"version": "{RELEASE}"',
    "meshrt/__init__.py": f'__version__ = "{__version__}"',
}


@pytest.mark.parametrize("path", MENTIONS)
def test_file_names_the_current_version(path: str) -> None:
    assert MENTIONS[path] in (ROOT / path).read_text(encoding="utf-8")
