"""The server for remote REPL sessions (`meshc repl --node`).

A node accepts sessions only if it was started with `MESH_REPL=allow`. Like all tools, the client
authenticates with the cookie (`meshrt.cluster.admin.admin_server`), and sends each request on a new
connection. Output of the session's process is returned in the responses. The node logs every input
to standard error.

No connection stays open, so the node detects a lost client by its silence. The client asks for the
result while an input runs, and sends a heartbeat otherwise.
"""

import marshal
import sys
import zlib
from importlib.util import MAGIC_NUMBER
from typing import Any

import trio

from meshrt.cluster.admin import admin_server
from meshrt.cluster.repl.evaluation import Evaluator, Job, Outcome
from meshrt.cluster.repl.process_queries import run_command
from meshrt.cluster.repl.recent_messages import messages
from meshrt.cluster.repl.tracing import Tracer
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.system import log
from meshrt.system.loading.loader import BUILD_ATTRIBUTE, PACKAGE
from meshrt.system.stdio import ERROR, OUTPUT
lazy from meshrt.system.stdio import Writer

HEARTBEAT_SECONDS = 5.0
"""The interval of the client's heartbeats, and of the node's checks for them."""

_MAX_SILENT_CHECKS = 6
"""Missed heartbeats of a remote REPL that is killed, suspended or disconnected.

Limit (tools, heartbeats): The node closes the session after 25 to 30 s of silence, and stops its
running input.
"""

_POLL_SECONDS = 5.0  # Seconds that a `result` request waits for the outcome (long polling).
_IDLE = 600.0
"""The time without an input in a remote REPL session.

Limit (tools, seconds): The node closes the session.
"""

_MAX_SESSIONS = 4
"""Remote REPL sessions on one node.

Limit (tools, sessions): The node refuses a further session.
"""


def pack_job(job: Job) -> bytes:
    """Serialize a job for a node that runs the same Python version."""
    data = (dict(job.codes), job.module, job.function, job.lets)
    return MAGIC_NUMBER + zlib.compress(marshal.dumps(data), 1)


def _unpack_job(data: bytes) -> Job:
    if not data.startswith(MAGIC_NUMBER):
        version = ".".join(map(str, sys.version_info[:2]))
        raise ValueError(f"this node runs on Python {version}: use the same version for meshc repl")
    try:
        codes, module, function, lets = marshal.loads(zlib.decompress(data[len(MAGIC_NUMBER) :]))
    except (zlib.error, EOFError, TypeError) as error:
        raise ValueError(f"malformed input: {error}") from None
    return Job(codes, module, function, lets)


class _Session:
    """A remote session, which buffers its process's output until the next response."""

    def __init__(self) -> None:
        self.evaluator = Evaluator()
        self.process = self.evaluator.process = spawn(self.evaluator.live)
        self.output: list[str] = []
        self.tracer = Tracer(self.output.append)
        self.outcome: Outcome | None = None
        self.finished = trio.Event()
        self.last_request_at = trio.current_time()
        # A clock would also count the time for which the node was too busy to read requests.
        self.silent_checks = 0

    def begin(self, job: Job) -> None:
        self.outcome = None
        self.finished = trio.Event()
        self.evaluator.run(job, self._note)
        scheduler.wake()

    def _note(self, outcome: Outcome) -> None:
        self.outcome = outcome
        self.finished.set()

    async def result(self) -> tuple[str, str, str]:
        """Return the buffered output, and the outcome's kind and text ("" while still running)."""
        with trio.move_on_after(_POLL_SECONDS):
            await self.finished.wait()
        printed = "".join(self.output)
        self.output.clear()
        if self.outcome is None:
            return printed, "", ""
        return printed, self.outcome.kind, self.outcome.text


_sessions: dict[str, _Session] = per_run({})


def allow() -> None:
    """Enable remote sessions on this node."""
    admin_server.SESSION_HANDLERS["repl"] = _handle_session_request
    admin_server.SESSION_HANDLERS["messages"] = messages
    for standard in (OUTPUT, ERROR):
        standard.write = _returning(standard.write)


def _returning(write: Writer) -> Writer:
    """Wrap `write` so that the output of a session's process goes to that session's buffer."""

    def write_or_keep(stream: Any, text: str, report: bool) -> None:
        running = scheduler.running
        for session in _sessions.values():
            if session.process is running:
                session.output.append(text)
                return
        write(stream, text, report)

    return write_or_keep


async def _handle_session_request(peer: str, arguments: tuple[Any, ...]) -> tuple[Any, ...]:
    """Handle a `(session, action, text, data)` request. Raises ValueError if it is invalid."""
    match arguments:
        case (str(name), str(action), str(text), bytes(data), *_):
            pass
        case _:
            raise ValueError("invalid meshc repl request")
    session = _sessions.get(name)
    if session is None:
        if action != "open":
            raise ValueError("the session has ended. Open a new one with `:connect NODE`")
        if len(_sessions) >= _MAX_SESSIONS:
            raise ValueError(f"this node already has the maximum of {_MAX_SESSIONS} sessions")
        log.report("warning", "mesh.node", f"Mesh repl {name}: opened by {text!r}")
        session = _sessions[name] = _Session()
        scheduler.nursery.start_soon(_watch, name, session)
    # A client that no longer asks for the result has given up on the input.
    if action == "result" or not session.evaluator.running:
        session.silent_checks = 0
    if action == "heartbeat":
        return ()
    session.last_request_at = trio.current_time()
    if action == "run":
        if session.evaluator.running:
            raise ValueError("the previous input is still running. Stop it with `:connect NODE`")
        job = _unpack_job(data)
        log.report("warning", "mesh.node", f"Mesh repl {name}: {text!r}")
        session.begin(job)
    elif action == "result":
        return await session.result()
    elif action == "stop":
        session.evaluator.interrupt()
    elif action == "close":
        _close(name)
    elif action == "open":
        return getattr(sys.modules.get(PACKAGE), BUILD_ATTRIBUTE, ())
    else:
        command, _, argument = action.partition(" ")
        log.report("warning", "mesh.node", f"Mesh repl {name}: ':{action}'")
        return (run_command(session.process, session.tracer, command, argument),)
    return ()


async def _watch(name: str, session: _Session) -> None:
    while _sessions.get(name) is session:
        await trio.sleep(HEARTBEAT_SECONDS)
        session.silent_checks += 1
        is_idle = trio.current_time() - session.last_request_at > _IDLE
        if is_idle or session.silent_checks >= _MAX_SILENT_CHECKS:
            _close(name)


def _close(name: str) -> None:
    session = _sessions.pop(name, None)
    if session is not None:
        log.report("warning", "mesh.node", f"Mesh repl {name}: closed")
        session.tracer.close()
        session.evaluator.close()
