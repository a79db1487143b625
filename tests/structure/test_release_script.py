"""The tests that `scripts/check release` selects exist. Only nightly CI runs it."""

import re
from pathlib import Path

from tests.docs.code_blocks import SESSIONS

ROOT = Path(__file__).parents[2]
SCRIPT = (ROOT / "scripts" / "check_release.sh").read_text()


def test_selected_tests_exist() -> None:
    selected = re.findall(r"(tests/[\w/]+\.py)(?:::(\w+))?", SCRIPT)
    assert selected
    for path, name in selected:
        assert (f"def {name}(" if name else "def test_") in (ROOT / path).read_text(), path


def test_selected_documents_have_shell_sessions() -> None:
    selected = set(re.findall(r"\[([\w-]+\.md)\]", SCRIPT))
    assert selected and selected <= {document.name for document in SESSIONS}
