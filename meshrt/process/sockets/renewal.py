"""Certificate renewal and expiry warnings, for nodes and for HTTPS and WebSocket servers.

The files are read again before each handshake. Their contents are compared, not their timestamps,
which are too coarse to reveal two writes in quick succession. A renewal replaces the TLS contexts
only if all of its files are valid together, because a tool such as cert-manager or certbot may be
halfway through writing them.
"""

import hashlib
import os
import re
import stat
import warnings
from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from typing import Final, NamedTuple

import trio
from cryptography import x509

_CHECK_INTERVAL: Final = 5.0
_LONGEST_NOTICE: Final = timedelta(days=7)
_CERTIFICATE: Final = re.compile(rb"-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----")


class _Validity(NamedTuple):
    """The validity period of a certificate in the file `path`."""

    path: str
    subject: str
    start: datetime
    end: datetime

    def problem(self, now: datetime) -> str | None:
        """Return the reason why peers reject the certificate at the time `now`, or None."""
        if now < self.start:
            return self._describe("is not valid until", self.start)
        return self._describe("expired at", self.end) if now > self.end else None

    def warning(self, now: datetime) -> str | None:
        """Like `problem`, but also announce an expiry that is near."""
        # Short-lived certificates would otherwise cause a warning as soon as they are issued.
        notice = min(_LONGEST_NOTICE, (self.end - self.start) / 10)
        if self.end - notice <= now <= self.end:
            return self._describe("expires at", self.end)
        return self.problem(now)

    def _describe(self, event: str, time: datetime) -> str:
        return f"certificate {self.subject} {event} {time:%Y-%m-%d %H:%M:%S} UTC ({self.path})"


class Renewable[T]:
    """TLS contexts that follow the PEM files from which they were loaded.

    Args:
        load: Creates the contexts from the files. It raises ValueError or OSError if they are
            unusable, and the constructor lets that error propagate.
        certificates: The path of the certificate chain, followed by that of any CA file.
        key: The path of the private key.
        report: Logs one line.
        verify: Raises ValueError to reject renewed contexts.
    """

    def __init__(
        self,
        load: Callable[[], T],
        certificates: Sequence[str],
        key: str,
        report: Callable[[str], object],
        verify: Callable[[T], object] = lambda _contexts: None,
    ) -> None:
        self._load = load
        self._certificates = certificates
        self._paths = (*certificates, key)
        self._report = report
        self._verify = verify
        self._loaded = self._tried = self._fingerprint()
        self.contexts = load()
        self._periods = self._read_periods()
        self._failure = ""
        self._warnings: list[str] = []

    def current(self) -> T:
        """Return the contexts for a new connection. Load them again if a file has changed."""
        self._refresh(retry=False)
        return self.contexts

    def check(self) -> None:
        """Retry a renewal that was rejected, and log each new expiry warning once."""
        self._refresh(retry=True)
        now = _now()
        due = [text for period in self._periods if (text := period.warning(now))]
        for text in due:
            if text not in self._warnings:
                self._report(text)
        self._warnings = due

    async def watch(self) -> None:
        """Call `check` now and every 5 seconds, until cancelled."""
        while True:
            self.check()
            await trio.sleep(_CHECK_INTERVAL)

    def _refresh(self, *, retry: bool) -> None:
        fingerprint = self._fingerprint()
        tried, self._tried = self._tried, fingerprint
        if fingerprint == self._loaded:
            self._failure = ""
        elif retry or fingerprint != tried:
            try:
                self._renew(fingerprint)
            except (OSError, ValueError) as error:
                reason = getattr(error, "strerror", None) or str(error)
                if reason != self._failure:
                    text = f"certificate renewal rejected, keeping the previous one: {reason}"
                    path = self._paths[0]
                    self._report(text if path in reason else f"{text} ({path})")
                self._failure = reason

    def _renew(self, fingerprint: list[object]) -> None:
        if None in fingerprint:
            # Opening a pipe for a second time would block the scheduler.
            raise ValueError(f"cannot read {self._paths[fingerprint.index(None)]}")
        contexts = self._load()
        periods = self._read_periods()
        if periods and (problem := periods[0].problem(_now())):
            raise ValueError(problem)
        self._verify(contexts)
        if self._fingerprint() != fingerprint:
            raise ValueError("the files changed while they were being read")
        self.contexts, self._periods, self._loaded = contexts, periods, fingerprint
        self._failure = ""
        self._report(f"certificate files reloaded ({self._paths[0]})")

    def _fingerprint(self) -> list[object]:
        contents = map(_read, self._paths)
        return [None if data is None else hashlib.sha256(data).digest() for data in contents]

    def _read_periods(self) -> list[_Validity]:
        periods = []
        for path in self._certificates:
            for pem in _CERTIFICATE.findall(_read(path) or b""):
                # OpenSSL accepts some old certificates that `cryptography` rejects or warns about.
                try:
                    with warnings.catch_warnings(action="ignore"):
                        certificate = x509.load_pem_x509_certificate(pem)
                        subject = certificate.subject.rfc4514_string()
                except ValueError, x509.InvalidVersion:
                    continue
                start, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
                periods.append(_Validity(path, subject, start, end))
        return periods


def _now() -> datetime:
    return datetime.now(UTC)


def _read(path: str) -> bytes | None:
    """Return the contents of a regular file, or None if there is none or it cannot be read."""
    try:
        if not stat.S_ISREG(os.stat(path).st_mode):
            return None
        with open(path, "rb", buffering=0) as file:
            return file.read()
    except OSError, ValueError:
        return None
