"""The TCP options of a connection that serves a watch."""

import socket
import sys
from contextlib import suppress
from typing import Any, Final

_ACKNOWLEDGEMENT_TIMEOUT: Final = 60_000
"""The time for which a page can leave the data of a watch unacknowledged, on Linux.

Limit (watches, milliseconds): The connection closes, and the page leaves the presence.

Without this, a client of server-sent events that has vanished would stay in the presence for 15
minutes.
"""

_OPTIONS: Final = {
    # A slow client skips values only while the socket accepts no more. By default, the kernel would
    # first queue megabytes of old patches, and the client would be seconds or minutes behind.
    "TCP_NOTSENT_LOWAT": 16 << 10,
    "TCP_USER_TIMEOUT": _ACKNOWLEDGEMENT_TIMEOUT,
}

# The numbers from <linux/tcp.h> that a Python built with old headers lacks, as conda-forge's does.
_FALLBACKS: Final = {"TCP_NOTSENT_LOWAT": 25} if sys.platform == "linux" else {}


def configure(stream: Any) -> None:
    """Set the options that the system has on the socket of a connection."""
    for name, value in _OPTIONS.items():
        if option := getattr(socket, name, _FALLBACKS.get(name)):
            # The connection may be reset already.
            with suppress(OSError):
                stream.setsockopt(socket.IPPROTO_TCP, option, value)
