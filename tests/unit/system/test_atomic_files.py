"""Atomic replacement of files."""

from __future__ import annotations

from pathlib import Path

import pytest

from meshrt.system.atomic_files import replacing, write_atomically


@pytest.mark.parametrize("failure", [OSError, KeyboardInterrupt])
def test_exception_during_a_write_leaves_only_the_old_file(
    tmp_path: Path, failure: type[BaseException]
) -> None:
    path = tmp_path / "file"
    path.write_text("old")
    with pytest.raises(failure), replacing(str(path)) as temporary:
        Path(temporary).write_text("partial")
        raise failure
    assert list(tmp_path.iterdir()) == [path]
    assert path.read_text() == "old"


def test_overlapping_writes_of_one_process_do_not_mix(tmp_path: Path) -> None:
    path = tmp_path / "file"
    with replacing(str(path)) as temporary:
        Path(temporary).write_text("outer")
        write_atomically(str(path), b"inner")
        assert path.read_text() == "inner"
    assert list(tmp_path.iterdir()) == [path]
    assert path.read_text() == "outer"


def test_link_is_replaced_and_its_target_is_unchanged(tmp_path: Path) -> None:
    target, link = tmp_path / "target", tmp_path / "link"
    target.write_text("old")
    link.symlink_to(target)
    write_atomically(str(link), b"new")
    assert (link.read_text(), target.read_text()) == ("new", "old")


def test_file_may_have_the_longest_possible_name(tmp_path: Path) -> None:
    path = tmp_path / ("a" * 255)
    write_atomically(str(path), b"new")
    assert path.read_text() == "new"
