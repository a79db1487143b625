"""Notifications to a service manager, for a systemd unit with `Type=notify`. See sd_notify(3)."""

import socket
import sys
from typing import Final

from meshrt.system import log
from meshrt.system.redaction import redact
from meshrt.system.settings import NOTIFY_SOCKET

# The seconds for which a manager with a full queue may block the program.
_TIMEOUT: Final = 1.0

# systemd drops a message of more than 4,096 bytes, and a character takes up to 4.
_STATUS_LENGTH: Final = 1000


class ServiceManager:
    """The manager at `address`, which is a path, or `@` and the name of an abstract socket.

    No method raises an error. The first failure is logged.
    """

    def __init__(self, address: str) -> None:
        self._address = address
        self._has_failed = False

    def ready(self) -> None:
        """Report that the start has finished, and clear the status."""
        self._send("READY=1\nSTATUS=")

    def stopping(self) -> None:
        """Report that the shutdown has begun, and clear the status."""
        self._send("STOPPING=1\nSTATUS=")

    def status(self, text: str) -> None:
        """Set the line that `systemctl status` shows."""
        # A line break would start another assignment.
        self._send("STATUS=" + " ".join(redact(text).split())[:_STATUS_LENGTH])

    def _send(self, message: str) -> None:
        if sys.platform == "win32":
            return
        address = self._address
        try:
            with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as stream:
                stream.settimeout(_TIMEOUT)
                target = "\0" + address[1:] if address.startswith("@") else address
                stream.sendto(message.encode(errors="replace"), target)
        except OSError as error:
            if not self._has_failed:
                self._has_failed = True
                text = f"cannot notify the service manager at {address} ({NOTIFY_SOCKET}): {error}"
                log.report("warning", "mesh.runtime", text, prefix=log.PREFIX)
