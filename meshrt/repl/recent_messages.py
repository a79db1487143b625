"""The last messages of one process, for `meshc observe`.

They may hold what is no operator's business, so a node shows them only where it allows sessions,
and says so on its standard error.
"""

from __future__ import annotations

import json
from typing import Any, Final

import trio

from meshrt.process.behaviours.service import Request
from meshrt.process.core.process import NAMES, Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.observe.message_trace import RECORDS, forget, keep
from meshrt.process.observe.process_info import information
from meshrt.repl.pretty import shown
from meshrt.repl.process_queries import process_of
from meshrt.system.stdio import write_error
from meshrt.system.terminal import safe_line
from meshrt.values import display
from meshrt.values.preemption_marks import preemptible_in_callback

_PATIENCE: Final = 10.0  # Seconds after the last question for which messages are kept.
_MOST_TEXT: Final = 1000

_asked: dict[Process, float] = per_run({})


async def messages(_tool: str, arguments: tuple[Any, ...]) -> str:
    """What is known of a process, given by its pid or name, and its last messages, as JSON. Raises
    ValueError if there is none."""
    match arguments:
        case (str(wanted), int()):
            process = NAMES.find(wanted) or process_of(wanted)
        case _:
            raise ValueError("not a question of meshc observe")
    if process is None or not process.alive:
        raise ValueError(f"there is no process {wanted}")
    if process not in _asked:
        write_error(f"Mesh observe: somebody looks at the messages of {process}\n", report=True)
        keep(process)
        scheduler.nursery.start_soon(_forget_later, process)
    _asked[process] = trio.current_time()
    texts: list[str] = []
    # The text forms of values are code of the program.
    writer = spawn(_write, list(RECORDS[process]), texts)
    ended = trio.Event()
    writer.at_exit(lambda _process: ended.set())
    with trio.move_on_after(_PATIENCE / 2):
        await ended.wait()
    writer.interrupt(KILLED)
    return json.dumps({"process": dict(information(process)), "messages": texts})


async def _forget_later(process: Process) -> None:
    try:
        while process.alive and trio.current_time() < _asked[process] + _PATIENCE:
            await trio.sleep_until(_asked[process] + _PATIENCE)
    finally:
        del _asked[process]
        forget(process)


@preemptible_in_callback
def _write(_me: Process, found: list[object], texts: list[str]) -> None:
    for message in found:
        text = display(message) if isinstance(message, Request) else shown(message)
        texts.append(safe_line(text, _MOST_TEXT))
