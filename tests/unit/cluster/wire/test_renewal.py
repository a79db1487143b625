"""Certificate renewal: valid files replace the contexts, invalid ones do not, expiry is logged."""

import ssl
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from meshrt.cluster.wire.ca_certificates import Authority
from meshrt.cluster.wire.self_signed import hash_of
from tests.support.certificates import TestAuthority


class Files:
    """A node's certificate files, which are valid for a day, with a clock and a log."""

    def __init__(self, directory: Path) -> None:
        self.issuer = TestAuthority(directory)
        paths = self.issuer.environment("a").values()
        self.ca, self.certificate, self.key = map(Path, paths)
        self.lines: list[str] = []
        self.shift = timedelta()
        self.renewable = Authority(*paths).renewable(self.lines.append)

    def presented(self) -> bytes:
        return self.renewable.current()[0].certificate_hash

    def on_disk(self) -> bytes:
        return hash_of(ssl.PEM_cert_to_DER_cert(self.certificate.read_text()))


@pytest.fixture
def files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Files:
    made = Files(tmp_path)
    monkeypatch.setattr(
        "meshrt.process.sockets.renewal._now", lambda: datetime.now(UTC) + made.shift
    )
    return made


def test_contexts_are_replaced_only_when_a_file_changes(files: Files) -> None:
    first = files.renewable.current()
    files.renewable.check()
    assert files.renewable.current() is first
    assert files.lines == []
    files.issuer.environment("a")
    assert files.presented() == files.on_disk() != first[0].certificate_hash
    assert files.lines == [f"certificate files reloaded ({files.certificate})"]


def test_a_ca_that_is_added_to_the_file_is_trusted(files: Files, tmp_path: Path) -> None:
    other = TestAuthority(tmp_path / "other", "other")
    files.ca.write_text(files.ca.read_text() + other.path.read_text())
    credentials, client = files.renewable.current()
    assert len(credentials.server_context.get_ca_certs()) == len(client.get_ca_certs()) == 2


DAMAGE: dict[str, Callable[[Files], object]] = {
    "half a certificate": lambda f: f.certificate.write_text(f.certificate.read_text()[:300]),
    "half a chain": lambda f: f.certificate.write_text(
        f.certificate.read_text() + f.ca.read_text()[:300]
    ),
    "empty CA file": lambda f: f.ca.write_text(""),
    "missing key": lambda f: f.key.unlink(),
    "public key file": lambda f: f.key.chmod(0o644),
    "another key": lambda f: f.key.write_text(Path(f.issuer.files("b")[1]).read_text()),
    "another CA": lambda f: TestAuthority(f.ca.parent, "other"),
    "expired": lambda f: setattr(f, "shift", timedelta(days=2)),
    "not valid yet": lambda f: setattr(f, "shift", timedelta(days=-2)),
}


@pytest.mark.parametrize("damage", DAMAGE)
def test_invalid_renewal_is_logged_once_and_keeps_the_old_files(files: Files, damage: str) -> None:
    old, ca = files.presented(), files.ca.read_text()
    files.issuer.environment("a")
    DAMAGE[damage](files)
    assert files.presented() == old
    files.renewable.check()
    assert files.presented() == old
    assert sum("renewal rejected" in line for line in files.lines) == 1
    files.shift = timedelta()
    files.ca.write_text(ca)
    files.issuer.environment("a")
    files.key.chmod(0o600)
    assert files.presented() == files.on_disk()


def test_rejected_renewal_is_used_once_it_becomes_valid(files: Files) -> None:
    files.issuer.environment("a")
    files.shift = timedelta(days=-2)
    assert files.presented() != files.on_disk()
    files.shift = timedelta()
    files.renewable.check()
    assert files.presented() == files.on_disk()


def test_approaching_and_past_expiry_are_logged_once_each(files: Files) -> None:
    for hours in (0, 20, 23, 23, 25, 26):
        files.shift = timedelta(hours=hours)
        files.renewable.check()
    assert [line.partition(" at ")[0] for line in files.lines] == [
        "certificate CN=a expires",
        "certificate CN=authority expires",
        "certificate CN=a expired",
        "certificate CN=authority expired",
    ]
