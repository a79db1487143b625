"""Uploads: request bodies that are streamed to a temporary file instead of into memory."""

import os
import tempfile
from collections.abc import Callable, Generator
from contextlib import ExitStack, suppress
from typing import Any, BinaryIO

from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.suspending import call
from meshrt.process.scheduling.thread_offload import in_pool, thread_resources
from meshrt.system.descriptors import is_exhausted, real_cause
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response_writer import plain
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Request
lazy from meshrt.web.http.response import Response


class Upload:
    """The route handler for uploads, which wraps the program's handler."""

    def __init__(self, handler: Callable[..., Any]) -> None:
        self._handler = handler

    @preemptible_in_callback
    def handle_request(self, me: Process, request: Request) -> Generator[Any, Any, Response]:
        """Write the body to a temporary file, call the handler, and remove the file."""
        with thread_resources(me) as opened:
            try:
                file, path = yield from in_pool(me, _create, opened)
            except OSError as error:
                if is_exhausted(error):
                    return plain(503)
                raise
            try:
                try:
                    while data := (yield from request.origin.piece(me)):
                        yield from in_pool(me, _write, file, data)
                    file.close()
                    request.file = path
                    response: Response = yield from call(me, self._handler, request)
                except Exception:
                    yield from in_pool(me, opened.close)
                    raise
                yield from in_pool(me, opened.close)
            except ExitSignal:
                # The program may exit before a thread has returned.
                _remove(path)
                raise
        return response


def _create(opened: ExitStack) -> tuple[BinaryIO, str]:
    """Return a new temporary file and its path. `opened` closes and removes it."""
    try:
        descriptor, path = tempfile.mkstemp(".upload")
    except FileNotFoundError as error:
        raise real_cause(error) from None
    opened.callback(_remove, path)
    return opened.enter_context(os.fdopen(descriptor, "wb")), path


def _write(file: BinaryIO, data: bytes) -> None:
    """Write all of `data` or raise. An unbuffered write to a full disk would write only a part."""
    file.write(data)
    file.flush()


def _remove(path: str) -> None:
    """Remove a file unless the handler has moved it. This can be slow for a large file."""
    with suppress(OSError):
        os.unlink(path)
