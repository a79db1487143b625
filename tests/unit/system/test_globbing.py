"""Glob patterns, compared with Python's `glob`."""

from __future__ import annotations

import glob
from itertools import product
from pathlib import Path

import pytest

from meshrt.system.globbing import matching


def test_patterns_match_like_those_of_python(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    for name in ("a/a/b.txt", "a/.b/a", "a/b", ".a/a", "b.txt", "["):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    (tmp_path / "link").symlink_to("a")
    (tmp_path / "broken").symlink_to("nowhere")
    parts = ("a", ".", "*", "**", ".*", "[ab]", "?.txt", "[", "broken")
    patterns = ["", *parts, *map("/".join, product(parts, (*parts, ""))), "**/a/**/*", "a//*"]
    for pattern in (*patterns, f"{glob.escape(str(tmp_path))}/**/b*"):
        # For `FILE/**`, older versions of Python return `FILE/`, which does not exist.
        found = glob.glob(pattern, recursive=True)
        expected = {path for path in found if not path.endswith("/") or Path(path).is_dir()}
        assert set(matching(pattern)) == expected, pattern
