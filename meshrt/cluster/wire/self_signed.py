"""The node's ephemeral self-signed certificate, and the TLS contexts for both sides.

The certificate is generated at each start and does not authenticate the node, so clients accept any
certificate. TLS provides confidentiality and integrity, and the cookie `handshake` proves
membership. The proof covers the SHA-256 of the certificate as each side sees it, which defeats a
man in the middle who terminates TLS. With mutual TLS (`ca_certificates`), a CA-signed certificate
is required as well.

Only TLS 1.3 is allowed. Session tickets are disabled, so every connection performs a full
handshake.
"""

import hashlib
import os
import ssl
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from typing import Final

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

SERVER_NAME: Final = "mesh-node"
"""The common name of every certificate, and the server name that every client requests."""

_LIFETIME = timedelta(days=3650)
_CLOCK_SKEW = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class Credentials:
    """A node's credentials for incoming connections.

    `certificate_hash` is the SHA-256 of the certificate in DER form.
    """

    server_context: ssl.SSLContext
    certificate_hash: bytes


def make_credentials() -> Credentials:
    """Generate an ECDSA P-256 key and a self-signed certificate. Neither remains on disk."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, SERVER_NAME)])
    now = datetime.now(UTC)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - _CLOCK_SKEW)
        .not_valid_after(now + _LIFETIME)
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(SERVER_NAME)]), critical=False)
        .sign(key, hashes.SHA256())
    )
    pem = certificate.public_bytes(serialization.Encoding.PEM) + key.private_bytes(
        serialization.Encoding.PEM,
        serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption(),
    )
    context = server_context()
    with _readable_path(pem) as path:
        context.load_cert_chain(path)
    return Credentials(context, hash_of(certificate.public_bytes(serialization.Encoding.DER)))


def server_context() -> ssl.SSLContext:
    """Return a TLS 1.3 server context that accepts any client and has no certificate yet."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.num_tickets = 0
    return context


def client_context() -> ssl.SSLContext:
    """Return a TLS 1.3 client context that accepts any certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return context


def hash_of(der: bytes) -> bytes:
    """Return the certificate hash that binds the cookie proofs to the TLS connection."""
    return hashlib.sha256(der).digest()


@contextmanager
def _readable_path(data: bytes) -> Iterator[str]:
    """Yield a temporary path from which OpenSSL can read `data`.

    It is an in-memory file if the OS supports that. Otherwise it is a private file, which is
    deleted on exit from the context.
    """
    if hasattr(os, "memfd_create") and os.path.isdir("/proc/self/fd"):
        fd = os.memfd_create("mesh-node")
        with os.fdopen(fd, "wb") as file:
            file.write(data)
            file.flush()
            yield f"/proc/self/fd/{fd}"
    else:
        with tempfile.TemporaryDirectory(prefix="mesh-node-") as directory:
            path = os.path.join(directory, "node.pem")
            with open(path, "wb", opener=_private) as file:
                file.write(data)
            yield path


def _private(path: str, flags: int) -> int:
    return os.open(path, flags, 0o600)
