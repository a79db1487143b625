"""`File.sync` and `File.rename` flush the right files, and report the failures that lose data."""

import errno
import os
from pathlib import Path

import pytest

from meshrt.std import file
from meshrt.values import Err, Ok


def fail_with(monkeypatch: pytest.MonkeyPatch, number: int) -> None:
    def fsync(_descriptor: int) -> None:
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "fsync", fsync)


def test_sync_flushes_its_path_and_rename_the_target_directory(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    flushed: list[int] = []
    monkeypatch.setattr(os, "fsync", lambda descriptor: flushed.append(os.fstat(descriptor).st_ino))
    monkeypatch.chdir(tmp_path)
    Path("a").touch()
    Path("d").mkdir()
    expected = [os.stat(name).st_ino for name in ("a", "d", "d", ".")]
    assert file.sync_to_disk("a") == file.sync_to_disk("d") == Ok(None)
    assert file.rename("a", "d/b") == file.rename("d", "e/") == Ok(None)
    assert flushed == expected


def test_rename_reports_an_io_error_but_not_a_lack_of_support(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("a").touch()
    fail_with(monkeypatch, errno.EINVAL)
    assert file.rename("a", "b") == Ok(None)
    assert isinstance(file.sync_to_disk("b"), Err)
    fail_with(monkeypatch, errno.EIO)
    assert file.rename("b", "c") == Err("Input/output error (os error 5)")


def test_sync_does_not_wait_for_the_writer_of_a_fifo(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "fifo")
    assert isinstance(file.sync_to_disk(str(tmp_path / "fifo")), Ok | Err)
