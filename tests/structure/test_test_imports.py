"""Code that tests share lives in helper modules, not in test modules.

pytest imports test modules and `conftest.py` files in its own way. Importing one from elsewhere can
run it twice, and makes one file's tests depend on the collection of another's.
"""

import ast
import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

# Parsing only these statements is many times faster than parsing every file.
IMPORT = re.compile(r"^ *((?:from|import) tests\b(?:[\w., ]*\([^)]*\)|.*))", re.MULTILINE)
COLLECTED = re.compile(r"\.(test_\w+|conftest)\b")


def imported_test_modules(source: str) -> list[str]:
    """Return the dotted names that `source` imports and that contain a module of pytest's."""
    names = []
    for statement in ast.parse("\n".join(IMPORT.findall(source))).body:
        assert isinstance(statement, ast.Import | ast.ImportFrom)
        prefix = f"{statement.module}." if isinstance(statement, ast.ImportFrom) else ""
        names += [prefix + alias.name for alias in statement.names]
    return [name for name in names if COLLECTED.search(name)]


@pytest.mark.slow
def test_no_file_imports_a_test_module() -> None:
    violations = [
        f"{path.relative_to(ROOT)} imports {name}"
        for folder in ("tests", "scripts")
        for path in sorted((ROOT / folder).rglob("*.py"))
        for name in imported_test_modules(path.read_text())
    ]
    assert violations == []


@pytest.mark.parametrize(
    "source",
    [
        "import tests.web.test_chat",
        "from tests.web.test_chat import SAMPLE",
        "from tests.web import (\n    http_client,\n    test_chat as chat,\n)",
        "def run():\n    from tests.web.conftest import PROGRAMS",
    ],
)
def test_every_form_of_import_is_detected(source: str) -> None:
    assert len(imported_test_modules(source)) == 1
