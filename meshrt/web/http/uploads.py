"""Bodies that are too large for memory: they go into a file, which the handler is told of."""

from __future__ import annotations

import os
import tempfile
from collections.abc import Callable, Generator
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from trio import to_thread

from meshrt.process.core.suspending import call
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.process.core.process import Process
    from meshrt.web.http.request_parser import Request
    from meshrt.web.http.response import Response


class Upload:
    """What a route does that takes files."""

    def __init__(self, handler: Callable[..., Any]) -> None:
        self._handler = handler

    @preemptible_in_callback
    def answer(self, me: Process, request: Request) -> Generator[Any, Any, Response]:
        """Receive the body, and call the handler. The file is removed afterwards, unless it has
        been moved."""
        descriptor, path = yield from me.trio(to_thread.run_sync, tempfile.mkstemp, ".upload")
        try:
            with os.fdopen(descriptor, "wb", buffering=0) as file:
                connection = request.origin
                while data := (yield from connection.piece(me)):
                    yield from me.trio(to_thread.run_sync, file.write, data)
            request.file = path
            response: Response = yield from call(me, self._handler, request)
            return response
        finally:
            with suppress(OSError):
                os.unlink(path)
