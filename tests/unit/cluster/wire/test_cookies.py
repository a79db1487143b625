"""Reading the cookie from an environment variable or a private file, and keeping it secret."""

import os
from pathlib import Path
from types import SimpleNamespace

import pytest

from meshrt.cluster.formation.bootstrap import plan
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire import cookies
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.cookies import NoCookie, configured_cookie, privacy_violation, read_cookie
from meshrt.cluster.wire.dialling import TransportConfig
from meshrt.cluster.wire.handshake import Acceptor, HandshakeFailed, Identity, Initiator
from meshrt.cluster.wire.peer_log import Reporter
from tests.support.environment import only_variables


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / "cookie"
    path.write_text("  a secret of the cluster\n")
    path.chmod(0o600)
    return path


@pytest.mark.parametrize("mode", [0o600, 0o400, 0o700])
def test_owner_only_file_is_accepted(file: Path, mode: int) -> None:
    file.chmod(mode)
    assert read_cookie(str(file)) == "a secret of the cluster"


@pytest.mark.parametrize("mode", [0o604, 0o660, 0o601, 0o644])
def test_file_accessible_to_others_is_rejected(file: Path, mode: int) -> None:
    file.chmod(mode)
    with pytest.raises(NoCookie, match=f"to other users .mode {mode:o}.; use chmod 600"):
        read_cookie(str(file))


@pytest.mark.parametrize(
    ("owner", "group", "mode", "private"),
    [
        (0, 1000, 0o440, True),
        (0, 2000, 0o640, True),
        (0, 3000, 0o440, False),
        (0, 2000, 0o460, False),
        (0, 2000, 0o444, False),
        (1000, 1000, 0o640, False),
        (1001, 2000, 0o440, False),
    ],
)
def test_only_a_file_of_root_may_be_readable_by_a_group_of_the_program(
    monkeypatch: pytest.MonkeyPatch, owner: int, group: int, mode: int, private: bool
) -> None:
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr(os, "getegid", lambda: 1000)
    monkeypatch.setattr(os, "getgroups", lambda: [2000])
    status = os.stat_result((mode, 0, 0, 1, owner, group, 0, 0, 0, 0))
    assert (privacy_violation("/no/file", status) is None) == private


@pytest.mark.parametrize(
    ("name", "mount_root", "read_only", "owner", "mode", "private"),
    [
        ("volume/cookie", "/", True, 0, 0o644, True),
        ("volume/cookie", "/", False, 0, 0o644, False),
        ("volume/cookie", "/", True, 1000, 0o644, False),
        ("volume/cookie", "/", True, 0, 0o664, False),
        ("volume/cookie", "/", True, 0, 0o646, False),
        ("volume/outside", "/", True, 0, 0o644, False),
        ("cookie", "/", True, 0, 0o644, False),
        ("cookie", "/..2026_01_02_03_04_05.678/cookie", True, 0, 0o644, True),
        ("cookie", "/etc/cookie", True, 0, 0o644, False),
    ],
)
def test_only_a_kubernetes_volume_may_be_readable_by_every_user(
    monkeypatch: pytest.MonkeyPatch,
    file: Path,
    name: str,
    mount_root: str,
    read_only: bool,
    owner: int,
    mode: int,
    private: bool,
) -> None:
    volume = file.with_name("volume")
    (volume / "..2026_01_02_03_04_05.678").mkdir(parents=True)
    (volume / "..data").symlink_to("..2026_01_02_03_04_05.678")
    (volume / "..data/cookie").touch()
    (volume / "cookie").symlink_to("..data/cookie")
    (volume / "outside").symlink_to(file)
    mounts = file.with_name("mountinfo")
    mounts.write_text(f"1 0 0:6 /.. /sys/fs/cgroup ro\n2 0 0:7 {mount_root} /secret ro\n")
    monkeypatch.setattr(cookies, "_MOUNTS", mounts)
    flags = os.ST_RDONLY if read_only else 0
    monkeypatch.setattr(os, "statvfs", lambda _path: SimpleNamespace(f_flag=flags))
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    status = os.stat_result((mode, 0, os.makedev(0, 7), 1, owner, 0, 0, 0, 0, 0))
    assert (privacy_violation(str(file.parent / name), status) is None) == private


def test_permissions_of_the_symlink_target_are_checked(file: Path, tmp_path: Path) -> None:
    link = tmp_path / "link"
    link.symlink_to(file)
    assert read_cookie(str(link)) == "a secret of the cluster"
    file.chmod(0o644)
    with pytest.raises(NoCookie):
        read_cookie(str(link))


@pytest.mark.parametrize(
    ("content", "why"),
    [(b"", "is empty"), (b" \n", "is empty"), (b"\xff", "not UTF-8"), (b"x" * 4097, "longer")],
)
def test_invalid_file_content_is_rejected(file: Path, content: bytes, why: str) -> None:
    file.write_bytes(content)
    with pytest.raises(NoCookie, match=why):
        read_cookie(str(file))


def test_path_must_be_a_regular_file(tmp_path: Path) -> None:
    with pytest.raises(NoCookie, match="No such file"):
        read_cookie(str(tmp_path / "none"))
    with pytest.raises(NoCookie, match="cannot read"):
        read_cookie("a\0b")
    with pytest.raises(NoCookie):
        read_cookie(str(tmp_path))
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe, 0o600)
    with pytest.raises(NoCookie, match="is not a file"):
        read_cookie(str(pipe))


def cookie_from(environment: dict[str, str]) -> str | None:
    with only_variables(**environment):
        return configured_cookie()


def test_cookie_comes_from_exactly_one_environment_variable(file: Path) -> None:
    assert cookie_from({}) is None
    assert cookie_from({"MESH_CLUSTER_COOKIE": " "}) is None
    assert cookie_from({"MESH_CLUSTER_COOKIE": " c "}) == " c "
    assert cookie_from({"MESH_CLUSTER_COOKIE_FILE": str(file)}) == "a secret of the cluster"
    with pytest.raises(NoCookie, match="both set"):
        cookie_from({"MESH_CLUSTER_COOKIE": "c", "MESH_CLUSTER_COOKIE_FILE": str(file)})


def test_cookie_is_absent_from_repr_and_str() -> None:
    """These strings can appear in logs, bug reports and debuggers."""
    cookie = "hunter2hunter2"
    identity = Identity("a@h", 1, cookie)
    with only_variables(MESH_CLUSTER_COOKIE=cookie, MESH_DISCOVERY_SEED="seed"):
        planned = plan("box")
    codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
    wire = TransportConfig(identity, None, codec, Reporter(lambda line: None))
    initiator = Initiator(identity, b"", None)
    assert planned.cookie == identity.cookie == cookie
    for thing in (identity, planned, wire, initiator, Acceptor(identity, b"")):
        assert cookie not in repr(thing) + str(thing)
    initiator.start()
    with pytest.raises(HandshakeFailed) as caught:
        initiator.receive(b"\xff" * 9)
    assert cookie not in str(caught.value)


def test_error_for_invalid_unicode_does_not_reveal_the_cookie() -> None:
    with pytest.raises(ValueError, match="the cookie is not valid Unicode") as caught:
        Identity("a@h", 1, "secret\udc80")
    assert "secret" not in str(caught.value)
    # The `UnicodeEncodeError` contains the entire cookie, so it must not be chained.
    assert caught.value.__context__ is None
