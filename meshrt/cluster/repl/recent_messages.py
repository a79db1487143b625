"""Recording of a process's recent messages, for `meshc observe`.

Messages may contain sensitive data. A node therefore exposes them only if it allows REPL sessions,
and logs the start of each recording to standard error.
"""

import json
from typing import Any, Final

import trio

from meshrt.cluster.repl.process_queries import process_of
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.system_messages import content_of
from meshrt.process.observe.message_trace import RECORDS, forget, keep
from meshrt.process.observe.process_info import information
from meshrt.system import log
from meshrt.system.terminal import safe_line
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.printer import format_value

_RECORDING_SECONDS: Final = 10.0  # Recording stops this many seconds after the last request.

_MAX_TEXT_LENGTH: Final = 1000
"""The length of a process's message in `meshc observe`.

Limit (operating, characters): The message is truncated.
"""

_queried_at: dict[Process, float] = per_run({})


async def messages(_tool: str, arguments: tuple[Any, ...]) -> str:
    """Return the details and recent messages of a process as JSON.

    The first argument is a pid or a registered name. Raises ValueError if the process does not
    exist.
    """
    match arguments:
        case (str(name_or_pid), int(), *_):
            process = process_of(name_or_pid)
        case _:
            raise ValueError("invalid meshc observe request")
    if process not in _queried_at:
        log.report(
            "warning",
            "mesh.node",
            f"Mesh observe: a client is inspecting the messages of {process}",
        )
        keep(process)
        scheduler.nursery.start_soon(_forget_later, process)
    _queried_at[process] = trio.current_time()
    texts: list[str] = []
    # Formatting a value can run user code, so do it in a separate process.
    writer = spawn(_write, list(RECORDS[process]), texts)
    writer_exited = trio.Event()
    writer.at_exit(lambda _process: writer_exited.set())
    with trio.move_on_after(_RECORDING_SECONDS / 2):
        await writer_exited.wait()
    writer.interrupt(KILLED)
    return json.dumps({"process": dict(information(process)), "messages": texts})


async def _forget_later(process: Process) -> None:
    try:
        while process.alive and trio.current_time() < _queried_at[process] + _RECORDING_SECONDS:
            await trio.sleep_until(_queried_at[process] + _RECORDING_SECONDS)
    finally:
        del _queried_at[process]
        forget(process)


@preemptible_in_callback
def _write(_me: Process, recorded_messages: list[object], texts: list[str]) -> None:
    for message in recorded_messages:
        text = format_value(content_of(message))
        texts.append(safe_line(text, _MAX_TEXT_LENGTH))
