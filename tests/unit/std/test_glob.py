"""`File.glob`."""

from pathlib import Path

import pytest

from meshrt.std import file
from tests.support.project_files import write_files


@pytest.mark.parametrize(
    ("pattern", "paths"),
    [
        ("**", ["a", "a/b.txt", "c.txt"]),
        ("**/**/*.txt", ["a/b.txt", "c.txt"]),
        ("a/.*", ["a/.hidden"]),
        ("c.txt/**", []),
        ("missing/**", []),
        ("\0/*", []),
    ],
)
def test_glob_returns_each_existing_path_once(
    pattern: str, paths: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(write_files(tmp_path, dict.fromkeys(["a/b.txt", "a/.hidden", "c.txt"], "")))
    assert [*file.glob(pattern)] == paths
