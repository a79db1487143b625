"""Sessions of other computers on this node: `meshc repl --node`.

Only a node that was started with `MESH_REPL=allow` has them. Who asks has proved the cookie, like
every tool (`meshrt.node.admin_server`); each question comes on a connection of its own. What the
session's process prints goes back with the answer, and every input is a line on this node's
standard error.
"""

from __future__ import annotations

import marshal
import sys
import zlib
from importlib.util import MAGIC_NUMBER
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.node import admin_server
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.repl.evaluation import Evaluator, Job, Outcome
from meshrt.repl.process_queries import answer
from meshrt.repl.recent_messages import messages
from meshrt.repl.tracing import Tracer
from meshrt.system.stdio import ERROR, OUTPUT, write_error

if TYPE_CHECKING:
    from meshrt.system.stdio import Writer

ALLOWED: Final = "MESH_REPL"
"""The variable that must be `allow` for a node to have sessions."""

_HELD = 5.0  # Seconds that a question for the outcome waits for it.
_IDLE = 600.0  # Seconds without a question after which a session ends.
_MOST = 4


def packed(job: Job) -> bytes:
    """A job as bytes, for a node with the same version of Python."""
    data = (dict(job.codes), job.module, job.function, job.lets, job.renewed)
    return MAGIC_NUMBER + zlib.compress(marshal.dumps(data), 1)


def _unpacked(data: bytes) -> Job:
    if not data.startswith(MAGIC_NUMBER):
        version = ".".join(map(str, sys.version_info[:2]))
        raise ValueError(f"this node runs on Python {version}: use the same for meshc repl")
    try:
        codes, module, function, lets, renewed = marshal.loads(
            zlib.decompress(data[len(MAGIC_NUMBER) :])
        )
    except (zlib.error, EOFError, TypeError) as error:
        raise ValueError(f"not an input: {error}") from None
    return Job(codes, module, function, lets, renewed)


class _Session:
    """One session, and what its process has printed since the last answer."""

    def __init__(self) -> None:
        self.evaluator = Evaluator()
        self.process = self.evaluator.process = spawn(self.evaluator.live)
        self.output: list[str] = []
        self.tracer = Tracer(self.output.append)
        self.outcome: Outcome | None = None
        self.ended = trio.Event()
        self.asked = trio.current_time()

    def begin(self, job: Job) -> None:
        self.outcome = None
        self.ended = trio.Event()
        self.evaluator.run(job, self._note)
        scheduler.wake()

    def _note(self, outcome: Outcome) -> None:
        self.outcome = outcome
        self.ended.set()

    async def result(self) -> tuple[str, str, str]:
        """What has been printed, and how the input has ended, if it has."""
        with trio.move_on_after(_HELD):
            await self.ended.wait()
        printed = "".join(self.output)
        self.output.clear()
        if self.outcome is None:
            return printed, "", ""
        return printed, self.outcome.kind, self.outcome.text


_sessions: dict[str, _Session] = per_run({})


def allow() -> None:
    """Let this node have sessions, from now on."""
    admin_server.CONVERSATIONS["repl"] = _converse
    admin_server.CONVERSATIONS["messages"] = messages
    for standard in (OUTPUT, ERROR):
        standard.write = _returning(standard.write)


def _returning(write: Writer) -> Writer:
    """What a session's process prints is kept for its answer."""

    def write_or_keep(stream: Any, text: str, report: bool) -> None:
        running = scheduler.running
        for session in _sessions.values():
            if session.process is running:
                session.output.append(text)
                return
        write(stream, text, report)

    return write_or_keep


async def _converse(peer: str, arguments: tuple[Any, ...]) -> tuple[Any, ...]:
    """The answer to a question: `(session, action, text, data)`. Raises ValueError for what cannot
    be answered."""
    match arguments:
        case (str(name), str(action), str(text), bytes(data)):
            pass
        case _:
            raise ValueError("not a question of meshc repl")
    session = _sessions.get(name)
    if session is None:
        if action != "open":
            raise ValueError("the session has ended")
        if len(_sessions) >= _MOST:
            raise ValueError(f"there are {_MOST} sessions on this node already")
        write_error(f"Mesh repl {name}: opened by {text!r}\n", report=True)
        session = _sessions[name] = _Session()
        scheduler.nursery.start_soon(_watch, name, session)
    session.asked = trio.current_time()
    if action == "run":
        job = _unpacked(data)
        write_error(f"Mesh repl {name}: {text!r}\n", report=True)
        session.begin(job)
    elif action == "result":
        return await session.result()
    elif action == "stop":
        session.evaluator.interrupt()
    elif action == "close":
        _close(name)
    elif action != "open":
        command, _, argument = action.partition(" ")
        write_error(f"Mesh repl {name}: ':{action}'\n", report=True)
        return (answer(session.process, session.tracer, command, argument),)
    return ()


async def _watch(name: str, session: _Session) -> None:
    while _sessions.get(name) is session:
        await trio.sleep(_IDLE / 10)
        if trio.current_time() - session.asked > _IDLE:
            _close(name)


def _close(name: str) -> None:
    session = _sessions.pop(name, None)
    if session is not None:
        write_error(f"Mesh repl {name}: closed\n", report=True)
        session.tracer.close()
        session.evaluator.close()
