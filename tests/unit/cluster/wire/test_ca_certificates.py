"""Mutual TLS with a certificate authority: peer verification and invalid certificate files."""

import ssl
from pathlib import Path

import pytest

from meshrt.cluster.wire.ca_certificates import Authority, BadCertificate, configured_authority
from meshrt.cluster.wire.self_signed import Credentials, client_context, hash_of, make_credentials
from tests.support.certificates import TestAuthority
from tests.support.environment import only_variables


def tls_handshake(server: ssl.SSLContext, client: ssl.SSLContext) -> ssl.SSLObject:
    """Run a TLS handshake in memory, and return the client side. Raise `SSLError` on failure."""
    to_client, to_server = ssl.MemoryBIO(), ssl.MemoryBIO()
    near = client.wrap_bio(to_client, to_server, server_hostname="mesh-node")
    far = server.wrap_bio(to_server, to_client, server_side=True)
    for _ in range(4):
        for end in (near, far):
            try:
                end.do_handshake()
            except ssl.SSLWantReadError:
                continue
    return near


@pytest.fixture
def ours(tmp_path: Path) -> TestAuthority:
    return TestAuthority(tmp_path / "ours")


def of(environment: dict[str, str]) -> Authority:
    with only_variables(**environment):
        found = configured_authority()
    assert found is not None
    return found


def test_certificates_from_the_same_ca_are_accepted(ours: TestAuthority) -> None:
    a, b = of(ours.environment("a")), of(ours.environment("b"))
    credentials: Credentials = a.credentials()
    near = tls_handshake(credentials.server_context, b.client_context())
    assert near.version() == "TLSv1.3"
    der = near.getpeercert(binary_form=True)
    assert der is not None
    assert hash_of(der) == credentials.certificate_hash


def test_missing_or_untrusted_certificates_are_rejected(
    ours: TestAuthority, tmp_path: Path
) -> None:
    a = of(ours.environment("a"))
    other = of(TestAuthority(tmp_path / "other", "other").environment("b"))
    server = a.credentials().server_context
    for client in (client_context(), other.client_context()):
        with pytest.raises(ssl.SSLError):
            tls_handshake(server, client)
    # The client also rejects an untrusted server.
    for stranger in (make_credentials(), other.credentials()):
        with pytest.raises(ssl.SSLError):
            tls_handshake(stranger.server_context, a.client_context())


def test_hash_covers_only_the_first_certificate_of_a_chain(ours: TestAuthority) -> None:
    environment = ours.environment("a")
    path = Path(environment["MESH_TLS_CERT"])
    own = hash_of(ssl.PEM_cert_to_DER_cert(path.read_text()))
    path.write_text("a comment\n" + path.read_text() + ours.path.read_text())
    assert of(environment).credentials().certificate_hash == own


def test_tls_variables_must_be_set_together(ours: TestAuthority) -> None:
    with only_variables():
        assert configured_authority() is None
    environment = ours.environment("a")
    for name in environment:
        with pytest.raises(BadCertificate, match=f"{name} is not"):
            of({**environment, name: ""})


@pytest.mark.parametrize(
    ("name", "content", "why"),
    [
        ("MESH_TLS_CA", b"nothing", "MESH_TLS_CA: .*: not usable"),
        ("MESH_TLS_CERT", b"nothing", "MESH_TLS_CERT: .*: not usable"),
        ("MESH_TLS_KEY", b"nothing", "MESH_TLS_CERT: .*: not usable"),
        ("MESH_TLS_CA", None, "MESH_TLS_CA: .*: No such file"),
        ("MESH_TLS_CERT", None, "MESH_TLS_CERT: .*: No such file"),
        ("MESH_TLS_KEY", None, "MESH_TLS_KEY: .*: No such file"),
    ],
)
def test_missing_or_invalid_files_are_reported(
    ours: TestAuthority, name: str, content: bytes | None, why: str
) -> None:
    environment = ours.environment("a")
    path = Path(environment[name])
    if content is None:
        path.unlink()
    else:
        path.write_bytes(content)
    for use in (Authority.credentials, Authority.client_context):
        with pytest.raises(BadCertificate, match=why):
            use(of(environment))


def test_world_readable_or_encrypted_key_is_rejected(ours: TestAuthority) -> None:
    environment = ours.environment("a")
    Path(environment["MESH_TLS_KEY"]).chmod(0o644)
    with pytest.raises(BadCertificate, match="is accessible to other users"):
        of(environment).credentials()
    with pytest.raises(BadCertificate, match="password"):
        of(ours.environment("b", password=b"x")).credentials()


def test_key_must_match_the_certificate(ours: TestAuthority) -> None:
    a, b = ours.environment("a"), ours.environment("b")
    with pytest.raises(BadCertificate, match="MESH_TLS_CERT"):
        of({**a, "MESH_TLS_KEY": b["MESH_TLS_KEY"]}).credentials()
