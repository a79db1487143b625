"""Uploads: request bodies that are streamed to a temporary file instead of into memory."""

import os
import tempfile
from collections.abc import Callable, Generator
from contextlib import suppress
from typing import Any, BinaryIO

from trio import to_thread

from meshrt.process.core.suspending import call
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
        try:
            descriptor, path = yield from me.trio(to_thread.run_sync, _create)
        except OSError as error:
            if is_exhausted(error):
                return plain(503)
            raise
        try:
            with os.fdopen(descriptor, "wb") as file:
                connection = request.origin
                while data := (yield from connection.piece(me)):
                    yield from me.trio(to_thread.run_sync, _write, file, data)
            request.file = path
            response: Response = yield from call(me, self._handler, request)
        except Exception:
            yield from me.trio(to_thread.run_sync, _remove, path)
            raise
        except BaseException:
            # A process that is exiting cannot wait for a thread.
            _remove(path)
            raise
        yield from me.trio(to_thread.run_sync, _remove, path)
        return response


def _create() -> tuple[int, str]:
    try:
        return tempfile.mkstemp(".upload")
    except FileNotFoundError as error:
        raise real_cause(error) from None


def _write(file: BinaryIO, data: bytes) -> None:
    """Write all of `data` or raise. An unbuffered write to a full disk would write only a part."""
    file.write(data)
    file.flush()


def _remove(path: str) -> None:
    """Remove a file unless the handler has moved it. This can be slow for a large file."""
    with suppress(OSError):
        os.unlink(path)
