"""Tests for the examples of workflows. `test_document_sessions.py` replays their shell sessions."""

import os
import shutil
from pathlib import Path

import pytest

from tests.docs.code_blocks import BLOCKS, ROOT
from tests.docs.samples import SAMPLES
from tests.support.forking import meshc


def files_of(page: str) -> dict[str, str]:
    """Return the texts of a page's named Mesh files."""
    blocks = BLOCKS[ROOT / "docs" / page]
    return {block.name: block.text for block in blocks if block.name.endswith(".mpl")}


@pytest.mark.parametrize(
    ("page", "name", "limit"),
    [
        ("saga.md", "saga/orders.mpl", 35),
        ("queues.md", "mail.mpl", 8),
        ("cron.md", "reports.mpl", 8),
    ],
)
def test_example_is_short(page: str, name: str, limit: int) -> None:
    """Blank lines and comments count, and `scripts/format --check` fixes the layout."""
    text = files_of(f"topics/{page}")[name]
    assert "@workflow" in text
    assert "@step" in text
    assert len(text.splitlines()) <= limit


def test_saga_page_shows_the_sample() -> None:
    files = files_of("topics/saga.md")
    sources = {f"saga/{path.name}" for path in (SAMPLES / "saga").glob("*.mpl")}
    assert set(files) == sources - {"saga/orders.test.mpl"}
    for name, text in files.items():
        # The page leaves out the comment that says how to run the sample.
        header = (SAMPLES / name).read_text().removesuffix(text)
        assert all(line.startswith("#") for line in header.splitlines() if line), name


@pytest.mark.slow
def test_mesh_tests_of_the_pages_pass(tmp_path: Path) -> None:
    for page in ("saga.md", "queues.md", "cron.md"):
        for name, text in files_of(f"topics/{page}").items():
            (tmp_path / Path(name).name).write_text(text)
    shutil.copy(SAMPLES / "saga/orders.test.mpl", tmp_path)
    done = meshc(["test", ".", "-j", "1"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stdout + done.stderr
    assert "(6 tests)" in done.stdout
