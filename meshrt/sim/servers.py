"""HTTP and WebSocket servers, which open no port, and tracing, which exports nothing."""

from __future__ import annotations

import errno
import os
from itertools import count
from types import SimpleNamespace
from typing import Any, Final

from meshrt.sim import patches

_FIRST_EPHEMERAL_PORT: Final = 49152


@patches.each_copy("meshrt.sockets.listener")
def _listen_nowhere(module: Any) -> None:
    used: set[tuple[str, int]] = set()

    def listen(port: int, address: str = "") -> SimpleNamespace:
        if not 0 <= port <= 65535:
            raise OverflowError("bind(): port must be 0-65535.")
        taken = {number for other, number in used if other == address or "" in (other, address)}
        if port in taken:
            raise OSError(errno.EADDRINUSE, os.strerror(errno.EADDRINUSE))
        name = address, port or next(n for n in count(_FIRST_EPHEMERAL_PORT) if n not in taken)
        used.add(name)
        return SimpleNamespace(getsockname=lambda: name, close=lambda: used.discard(name))

    def listener(_reactor: object, stream: Any, _connected: object, _tls: object) -> object:
        return SimpleNamespace(
            close=stream.close, close_when_empty=stream.close, handshakes={}, is_finished=True
        )

    patches.replace(module, "listen", listen)
    patches.replace(module, "Listener", listener)


@patches.each_copy("meshrt.sockets.reactor")
def _poll_nothing(module: Any) -> None:
    # This backend does nothing until a socket is registered.
    patches.replace(module, "_Epoll", module._Tasks)


@patches.each_copy("meshrt.system.tracing_switch")
def _disable_tracing(module: Any) -> None:
    patches.replace(module, "is_tracing", lambda: False)


@patches.each_copy("meshrt.observe.timing")
def _measure_no_lag(module: Any) -> None:
    # The probe of the admin routes would wake each machine ten times in a virtual second.
    patches.replace(module, "_schedule_probe", lambda _since, _cpu_time: None)
