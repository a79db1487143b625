"""Atomic replacement of files."""

import os
import stat
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from meshrt.system.atomic_files import overwrite, overwriting, replacing, write_atomically
from tests.support.full_disk import file_size_limit

NOBODY = 65534

needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="only root can change a file's owner")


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


@pytest.fixture
def path() -> Iterator[Path]:
    """Return an existing file. Unlike `tmp_path`, its directory can be opened to other users."""
    with tempfile.TemporaryDirectory(dir="/tmp") as directory:
        file = Path(directory, "file")
        file.write_text("old contents")
        yield file


@contextmanager
def unprivileged(*owned: Path) -> Iterator[None]:
    """Run the block as a user to whom permissions apply, and who owns the paths `owned`."""
    user = os.geteuid()
    for file in owned:
        os.chown(file, user or NOBODY, -1)
    os.seteuid(user or NOBODY)
    try:
        yield
    finally:
        os.seteuid(user)


@pytest.mark.parametrize("limit", [4, 20])
@pytest.mark.parametrize("has_hard_link", [False, True])
def test_failed_overwrite_keeps_the_contents(path: Path, has_hard_link: bool, limit: int) -> None:
    if has_hard_link:
        os.link(path, path.with_name("link"))
    with pytest.raises(OSError, match=r"File too large: .*/file'"), file_size_limit(limit):
        overwrite(str(path), b"x" * 100)
    contents = [file.read_text() for file in path.parent.iterdir()]
    assert contents == ["old contents"] * (1 + has_hard_link)


def test_overwrite_is_atomic_and_keeps_the_mode_and_owner(path: Path) -> None:
    if os.geteuid() == 0:
        os.chown(path, NOBODY, NOBODY)
    path.chmod(0o662)
    before = path.stat()
    with path.open() as reader:
        overwrite(str(path), b"new")
        assert (reader.read(), path.read_text()) == ("old contents", "new")
    for field in ("st_mode", "st_uid", "st_gid"):
        assert getattr(path.stat(), field) == getattr(before, field)


def test_overwrite_keeps_extended_attributes(path: Path) -> None:
    try:
        os.setxattr(path, "user.label", b"value")
    except AttributeError, OSError:
        pytest.skip("needs extended attributes")
    overwrite(str(path), b"new")
    assert os.getxattr(path, "user.label") == b"value"


@pytest.mark.parametrize("name", ["file", "missing"])
def test_overwrite_follows_symbolic_links(path: Path, name: str) -> None:
    link = path.with_name("link")
    link.symlink_to(name)
    overwrite(str(link), b"new")
    assert link.is_symlink()
    assert path.with_name(name).read_text() == "new"


def test_cycle_of_links_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to("link")
    with pytest.raises(OSError, match="Too many levels"):
        overwrite(str(tmp_path / "link"), b"new")


def test_overwrite_keeps_hard_links(path: Path) -> None:
    os.link(path, path.with_name("link"))
    overwrite(str(path), b"new")
    assert path.with_name("link").read_text() == "new"


def test_overwrite_sends_the_data_to_a_fifo(tmp_path: Path) -> None:
    os.mkfifo(fifo := tmp_path / "fifo")
    with open(os.open(fifo, os.O_RDONLY | os.O_NONBLOCK), "rb") as reader:
        overwrite(str(fifo), b"new")
        assert reader.read() == b"new"


def test_overwrite_does_not_replace_the_file_of_a_descriptor(path: Path) -> None:
    with path.open("r+") as file:
        overwrite(f"/dev/fd/{file.fileno()}", b"new")
        assert os.path.samestat(os.fstat(file.fileno()), path.stat())
    assert path.read_text().startswith("new")


def test_read_only_file_is_not_overwritten(path: Path) -> None:
    path.chmod(0o444)
    with unprivileged(path, path.parent), pytest.raises(PermissionError):
        overwrite(str(path), b"new")
    assert path.read_text() == "old contents"


def test_file_in_a_read_only_directory_is_written_in_place(path: Path) -> None:
    path.parent.chmod(0o555)
    with unprivileged(path):
        overwrite(str(path), b"new")
    assert path.read_text() == "new"


@needs_root
def test_file_of_another_user_keeps_its_owner(path: Path) -> None:
    path.chmod(0o666)
    with unprivileged(path.parent):
        overwrite(str(path), b"new")
    assert (path.read_text(), path.stat().st_uid, os.listdir(path.parent)) == ("new", 0, ["file"])


@needs_root
def test_another_group_inherits_no_access_and_set_user_id_is_cleared(path: Path) -> None:
    os.chown(path, 0, NOBODY)
    path.chmod(0o4760)
    with unprivileged(path.parent), overwriting(str(path)):
        pass
    assert stat.S_IMODE(path.stat().st_mode) == 0o700


@needs_root
def test_planted_link_is_not_followed(path: Path) -> None:
    path.parent.chmod(0o1777)
    link = path.with_name("link")
    link.symlink_to(path)
    os.lchown(link, NOBODY, NOBODY)
    with pytest.raises(PermissionError), overwriting(str(link)):
        pass
    assert path.read_text() == "old contents"


@needs_root
def test_planted_file_does_not_pass_on_its_owner_or_mode(path: Path) -> None:
    path.parent.chmod(0o1777)
    os.chown(path, NOBODY, NOBODY)
    with overwriting(str(path), 0o600):
        pass
    assert (path.stat().st_uid, stat.S_IMODE(path.stat().st_mode)) == (0, 0o600)
