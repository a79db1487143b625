"""File names that are not valid UTF-8."""

import os
import sys
from itertools import product
from pathlib import Path

import pytest

from meshrt.std import command, file, path, sqlite
from meshrt.system.os_strings import from_os, to_os
from meshrt.values import Err, List, Ok


def test_every_name_is_valid_unicode_and_converts_back() -> None:
    pieces = [b"a", b"\x80", b"\xc3", b"\xa9", b"\xff", b"\xed\xb3\xa9", "\U0010fee9".encode()]
    for name in map(b"".join, product(pieces, repeat=3)):
        text = from_os(os.fsdecode(name)).encode().decode()
        assert os.fsencode(to_os(text)) == name


def test_valid_names_are_unchanged() -> None:
    assert from_os(os.fsdecode("é\ufffd\U0010ffff".encode())) == "é\ufffd\U0010ffff"


@pytest.mark.skipif(sys.platform != "linux", reason="other systems reject such names")
def test_every_function_accepts_a_listed_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    os.mkdir(b"caf\xe9")
    (folder,) = file.list_names(".")._0
    name = path.join(folder, folder)
    assert file.write(name, "a\r\n") == file.append(name, "b") == Ok(None)
    assert os.listdir(b"caf\xe9") == [b"caf\xe9"]
    assert file.read(name) == file.read_encoded(name, "latin-1") == Ok("a\r\nb")
    assert list(file.lines(name)._0) == ["a", "b"]
    assert (file.exists(name), file.is_directory(folder), file.size(name)) == (True, True, Ok(4))
    assert isinstance(file.modified(name), Ok)
    assert file.glob(f"{folder}/*") == List.of(name)
    assert command.run_now("cat", List.of(name)) == Ok((0, "a\r\nb", ""))
    assert file.copy(name, f"{name}2") == file.rename(f"{name}2", f"{name}3") == Ok(None)
    assert file.delete(name) == file.make_directory(f"{name}4") == Ok(None)
    assert sorted(os.listdir(b"caf\xe9")) == [b"caf\xe93", b"caf\xe94"]
    os.chdir(b"caf\xe9")
    sqlite.open_now(folder)._0.close()
    assert os.path.exists(b"caf\xe9")
    assert path.basename(path.absolute(".")) == folder
    os.chdir(tmp_path)
    assert file.delete_all(folder) == Ok(None)
    assert os.listdir() == []


def test_a_surrogate_from_python_is_not_written_as_a_question_mark(tmp_path: Path) -> None:
    target = tmp_path / "notes"
    target.write_text("old")
    assert isinstance(file.write(str(target), "\udce9"), Err)
    assert target.read_text() == "old"
    assert isinstance(command.run_with_input_now("cat", List.of(), "\udce9"), Err)
