"""Progress of a TCP connection, as the kernel sees it.

The kernel buffers megabytes of output. On a slow link, minutes can pass until it accepts more, or
until a ping reaches the peer. A timeout therefore asks the kernel whether data still flows. Only
Linux reveals this. Elsewhere, only the reads and writes of the connection show progress.
"""

import socket
import struct
import sys
from contextlib import suppress
from math import inf
from typing import Any, Final, NamedTuple

MIN_INPUT_RATE: Final = 500
"""The minimum rate of an upload, on Linux. While a peer sends at least this fast, its request or
socket does not time out.

Limit (web, bytes per second): A slower upload does not extend the timeout.

Heartbeats thus do not keep a peer that never reads. Any input still answers a ping.
"""

# The fields of `Traffic` in Linux's `struct tcp_info`.
_TCP_INFO: Final = struct.Struct("=44xI4xII60xQQ8xI")


class Traffic(NamedTuple):
    """The milliseconds since the kernel's last events, and its counts of bytes."""

    since_output: int = 0
    since_input: int = 0
    since_acknowledgement: int = 0
    acknowledged: int = 0
    received: int = 0
    waiting: int = 0


NO_TRAFFIC: Final = Traffic()


def read_traffic(stream: Any) -> Traffic:
    """Return the traffic of a socket, or `NO_TRAFFIC` if the kernel does not reveal it."""
    if sys.platform == "linux":
        with suppress(OSError, struct.error):
            info = stream.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO.size)
            return Traffic(*_TCP_INFO.unpack(info))
    return NO_TRAFFIC


def time_left(before: Traffic, after: Traffic, timeout: float, *, counts_input: bool) -> float:
    """Return the seconds until the last progress between two samples is `timeout` seconds old.

    The result is not positive if there was no such progress.
    """
    idle_ms = inf
    # The kernel of a frozen peer acknowledges output too, so only output that had to wait counts.
    if after.acknowledged > before.acknowledged and (before.waiting or after.waiting):
        # A vanished peer gets retransmissions, and a peer that does not read answers probes.
        idle_ms = max(after.since_output, after.since_acknowledgement)
    if counts_input and after.received - before.received >= MIN_INPUT_RATE * timeout:
        idle_ms = min(idle_ms, after.since_input)
    return timeout - idle_ms / 1000
