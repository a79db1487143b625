"""Reading and writing the lock file, `mesh.lock`."""

import itertools
from pathlib import Path

import pytest

from meshc import ProjectError
from meshc.manifest.lock import Locked, lock_text, read_lock

PACKAGES = [
    Locked("ann/charts", "1.2.0", "https://example.com/a.tar.gz", "1.2.0", None, "ab" * 32),
    Locked("base", "", "/home/ann/base", "local"),
    Locked("shapes", "", 'say "hi" \\ ü', "cd" * 20, ("tag", "v1")),
]


def test_lock_file_is_deterministic_and_round_trips(tmp_path: Path) -> None:
    texts = {lock_text(order) for order in itertools.permutations(PACKAGES)}
    (text,) = texts
    (tmp_path / "mesh.lock").write_text(text, encoding="utf-8")
    assert list(read_lock(str(tmp_path)).values()) == PACKAGES


def test_missing_and_empty_lock_files(tmp_path: Path) -> None:
    assert read_lock(str(tmp_path)) == {}
    assert lock_text([]) == "version = 1\npackages = []\n"


PATH_TRAVERSAL = "[[packages]]\nname = '../x'\nsource = 'u'\nrevision = '1'\nsha256 = 'a'\n"


@pytest.mark.parametrize(
    "text", ["=", "packages = 1", "[[packages]]\nname = 'x'\n", PATH_TRAVERSAL]
)
def test_corrupt_lock_file_is_rejected(text: str, tmp_path: Path) -> None:
    (tmp_path / "mesh.lock").write_text(text)
    with pytest.raises(ProjectError, match=r"mesh\.lock': .*; delete it"):
        read_lock(str(tmp_path))
