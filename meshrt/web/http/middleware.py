"""Built-in middleware: gzip compression and the access log."""

import gzip
from collections.abc import Callable, Generator
from copy import copy
from time import monotonic
from typing import Any, Final

from meshrt.process.core.suspending import call
from meshrt.process.scheduling.thread_offload import compute_in_pool
from meshrt.system import log
from meshrt.values.json.encode import json_string
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import Deferred, Response, encode_text
from meshrt.web.http.response_writer import GZIP, SWITCHING, VARY
from meshrt.web.http.static_files import TEXTS, FileResponse
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Request

# Body sizes in bytes. Compressing a body below the first size saves no packets. From the second
# size on, compression runs in a thread, because it would delay other processes.
_SMALLEST: Final = 1000
_MAX_INLINE_SIZE: Final = 20_000


@preemptible_in_callback
def compress(
    me: Process, request: Request, next_handler: Callable[..., Any]
) -> Generator[Any, Any, Response]:
    """Compress the response if it is text and the client accepts gzip."""
    response: Response = yield from call(me, next_handler, request)
    if response.__class__ is FileResponse:
        return response.with_compression(_accepts_gzip(request))
    if response.status == 304:
        # The full response may be compressed (RFC 9110, section 15.4.5).
        return response.with_field(*VARY)
    names = {name.lower(): value for name, value in response.all_fields}
    body = response.body
    if (
        isinstance(response, Deferred)
        or len(body) < _SMALLEST
        or "content-encoding" in names
        or not names.get("content-type", "").startswith(TEXTS)
    ):
        return response
    if not _accepts_gzip(request):
        return response.with_field(*VARY)
    data = encode_text(body)
    if len(data) < _MAX_INLINE_SIZE:
        packed = gzip.compress(data, 5)
    else:
        packed = yield from compute_in_pool(me, gzip.compress, data, 5)
    compressed = copy(response)
    compressed.fields = (*response.all_fields, GZIP, VARY)
    compressed.body = packed
    return compressed


def _accepts_gzip(request: Request) -> bool:
    codings = "".join(request.head.fields.get("accept-encoding", "").lower().split()).split(",")
    weights = dict(coding.partition(";")[::2] for coding in codings)
    return weights.get("gzip", weights.get("*", "q=0")) not in ("q=0", "q=0.0", "q=0.00", "q=0.000")


@preemptible_in_callback
def access_log(
    me: Process, request: Request, next_handler: Callable[..., Any]
) -> Generator[Any, Any, Response]:
    """Log each request with its method, path, client address, status and duration."""
    begin, earlier = monotonic(), request.on_status

    def write(status: int) -> None:
        if earlier is not None:
            earlier(status)
        ms = (monotonic() - begin) * 1000
        address = json_string(request.origin.address)
        log.write(
            "info",
            request.log_label,
            f'{{"from":{address},"ms":{ms:.1f},"status":{status}}}',
            logger="mesh.http",
        )

    request.on_status = write
    response: Response = yield from call(me, next_handler, request)
    if response.status == SWITCHING:
        # Log now, because an upgraded connection bypasses the HTTP response writer.
        request.report_status(SWITCHING)
    return response
