"""Mutual TLS with CA-signed certificates.

`MESH_TLS_CA`, `MESH_TLS_CERT` and `MESH_TLS_KEY` name PEM files: the CA certificates, this node's
certificate followed by any intermediates, and its private key. Both ends then present a certificate
and reject any that the CA has not signed. The cookie handshake is still required.

A peer without a valid certificate therefore cannot even claim a name, and never sees a cookie
proof. Names in certificates are not checked, because the cookie handshake establishes a node's
identity.
"""

import os
import ssl
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass

from meshrt.cluster.wire.cookies import privacy_violation
from meshrt.cluster.wire.self_signed import Credentials, client_context, hash_of, server_context
from meshrt.process.sockets.renewal import Renewable
from meshrt.system.settings import TLS_CA, TLS_CERT, TLS_KEY, Setting

Contexts = tuple[Credentials, ssl.SSLContext]
"""A node's credentials for incoming connections, and its context for outgoing ones."""


class BadCertificate(ValueError):
    """The certificate or key files are missing or unusable."""


@dataclass(frozen=True, slots=True)
class Authority:
    """The paths of a node's CA, certificate and key files."""

    ca: str
    certificate: str
    key: str

    def credentials(self) -> Credentials:
        """Return server credentials that require a client certificate. Raises `BadCertificate`."""
        context = server_context()
        self._load(context)
        with _loading(TLS_CERT, self.certificate):
            return Credentials(context, hash_of(_first_certificate(self.certificate)))

    def client_context(self) -> ssl.SSLContext:
        """Return the TLS context for outgoing connections. Raises `BadCertificate`."""
        context = client_context()
        self._load(context)
        return context

    def renewable(self, report: Callable[[str], object]) -> Renewable[Contexts]:
        """Return contexts that follow the files and log to `report`. Raises `BadCertificate`."""
        return Renewable(
            lambda: (self.credentials(), self.client_context()),
            (self.certificate, self.ca),
            self.key,
            report,
            _verify,
        )

    def _load(self, context: ssl.SSLContext) -> None:
        with _loading(TLS_KEY, self.key):
            violation = privacy_violation(self.key, os.stat(self.key))
        if violation is not None:
            raise BadCertificate(f"{TLS_KEY}: {self.key} {violation}")
        with _loading(TLS_CERT, self.certificate):
            context.load_cert_chain(self.certificate, self.key, password=_no_password)
        with _loading(TLS_CA, self.ca):
            context.load_verify_locations(self.ca)
        context.verify_mode = ssl.CERT_REQUIRED


def _verify(contexts: Contexts) -> None:
    """Raise `BadCertificate` unless the node would accept a peer with its own certificate."""
    credentials, client = contexts
    to_client, to_server = ssl.MemoryBIO(), ssl.MemoryBIO()
    near = client.wrap_bio(to_client, to_server)
    far = credentials.server_context.wrap_bio(to_server, to_client, server_side=True)
    try:
        # A TLS 1.3 handshake has three flights, and the server then checks the last one.
        for side in (near, far, near, far):
            with suppress(ssl.SSLWantReadError):
                side.do_handshake()
    except ssl.SSLError as error:
        reason = getattr(error, "verify_message", error.reason)
        raise BadCertificate(f"{TLS_CERT} fails verification against {TLS_CA}: {reason}") from None


def _first_certificate(path: str) -> bytes:
    """Return the first certificate in a PEM file, which is the node's own, in DER form."""
    with open(path, encoding="utf-8", errors="replace") as file:
        text = file.read()
    begin = text.index(ssl.PEM_HEADER)
    end = text.index(ssl.PEM_FOOTER, begin) + len(ssl.PEM_FOOTER)
    return ssl.PEM_cert_to_DER_cert(text[begin:end])


def configured_authority() -> Authority | None:
    """Return the files that the environment configures, or None if mutual TLS is not enabled.

    Raises `BadCertificate` if only some of the variables are set.
    """
    paths = {name: name.get() for name in (TLS_CA, TLS_CERT, TLS_KEY)}
    missing = [name for name, path in paths.items() if not path]
    if len(missing) == len(paths):
        return None
    if missing:
        set_variable = next(name for name, path in paths.items() if path)
        raise BadCertificate(f"{set_variable} is set, but {missing[0]} is not")
    return Authority(paths[TLS_CA], paths[TLS_CERT], paths[TLS_KEY])


@contextmanager
def _loading(setting: Setting, path: str) -> Iterator[None]:
    """Convert the errors of loading `path` to `BadCertificate`, which names the variable."""
    try:
        yield
    except ssl.SSLError as error:
        text = f"not usable ({error.reason or 'malformed'})"
        raise BadCertificate(f"{setting}: {path}: {text}") from None
    except (OSError, ValueError) as error:
        text = getattr(error, "strerror", None) or str(error)
        raise BadCertificate(f"{setting}: {path}: {text}") from None


def _no_password() -> str:
    # Without this callback, OpenSSL would prompt on the terminal.
    raise ValueError("password-protected keys are not supported")
