"""The context of a crash: the process, its last message, its state and its supervisor.

Nothing is recorded before a crash. The message and the state are local variables in the frames of
the traceback, and the compiler lists their names (`meshc.lower.module`).
"""

from collections.abc import Callable, Sequence
from functools import partial
from types import TracebackType
from typing import Any, Final, NamedTuple

from meshrt.process.behaviours.definitions import key_title
from meshrt.process.behaviours.service import Request, serve
from meshrt.process.behaviours.supervisor import supervisor_state
from meshrt.process.core.process import NAMES, TIMEOUT, Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.providers import PROVIDERS
from meshrt.process.observe.value_preview import UNAVAILABLE, message_name, preview, type_name
from meshrt.process.scheduling.preemption import call_bounded
from meshrt.system.crash.report import Context, mesh_steps, node_name, title, traceback_steps
from meshrt.system.redaction import redact_url
from meshrt.values.preemption_marks import preemptible_in_callback

# The timeout for the preview of one value, in ticks of 5 ms.
_PREVIEW_TICKS: Final = 50


class _Activity(NamedTuple):
    """The work that crashed.

    Attributes:
        definition: The kind and name of the process, such as `actor counter`.
        handler: The name of the running handler, or "" for an ordinary message.
        message: The handler's arguments, the ordinary message alone, or nothing.
        state: The values of the state, each with a prefix that names it.
    """

    definition: str
    handler: str = ""
    message: Sequence[Any] = ()
    state: Sequence[tuple[str, Any]] = ()
    sender: Process | None = None


@preemptible_in_callback
def describe(failure: BaseException, with_values: bool) -> tuple[Context, Context]:
    """Return the context of a crash in the running process, first with names only.

    The second context has values if `with_values` is set, which may run the program's `Debug`.
    """
    process = scheduler.running if isinstance(scheduler.running, Process) else None
    handling = _service(failure)
    activity = _entity_turn(failure) or handling or _actor(failure)
    work = f"service {key}" if (key := key_title(process)) else PROVIDERS.title_of(process)
    process_labels, supervisor = [work or activity.definition], ""
    if process is not None:
        names = ", ".join(NAMES.of(process))
        process_labels.insert(0, f"{process} ({names})" if names else _pid_text(process))
        supervisor = _supervisor(process)
    process_labels.append(f"on {node}" if (node := node_name()) else "")
    waiting = process.unread if process is not None else 0
    base = Context(
        ", ".join(filter(None, process_labels)), activity.definition, "", "", supervisor, waiting
    )
    if key and handling and not getattr(failure, "by_shutdown", False):
        base = base._replace(outcome="the key continues with its previous state")
    named = _with_activity(base, activity, None)
    return named, _with_activity(base, activity, Previews().show) if with_values else named


def _pid_text(process: Process) -> str:
    # The pid of a key contains the key, which may be a URL with a password.
    return redact_url(str(process.key_pid or process))


class Previews:
    """A source of previews that never raises."""

    is_interrupted = False

    @preemptible_in_callback
    def show(self, values: Sequence[Any]) -> str:
        """Return the `preview` of `values`, or a note if that fails or takes too long."""
        try:
            if not self.is_interrupted:
                return call_bounded(partial(preview, values), _PREVIEW_TICKS)
        except BaseException as failure:
            # After a timeout or an exit signal, do not risk a second endless `Debug`.
            self.is_interrupted = not isinstance(failure, Exception)
        return "(cannot be displayed)"


@preemptible_in_callback
def _with_activity(
    base: Context, activity: _Activity, show: Callable[[Sequence[Any]], str] | None
) -> Context:
    """Add the message and the state to `base`: their values if there is `show`, or else names."""
    message = ""
    if activity.message:
        hidden = "…" if activity.handler else message_name(activity.message[0])
        message = show(activity.message) if show else hidden
    if activity.handler:
        message = f"{activity.handler}({message})"
    if activity.sender is not None:
        message += f", from {_pid_text(activity.sender)}"
    state = []
    for prefix, value in activity.state:
        state.append(prefix + (show([value]) if show else type_name(value)))
    return base._replace(message=message, state=", ".join(state))


def _supervisor(process: Process) -> str:
    for pid in (pid for pid in process.links if isinstance(pid, Process)):
        state = supervisor_state(pid)
        if state is not None and state.supervision.child_of(process) is not None:
            return f"{state.name} {pid}".lstrip()
    return ""


def _entity_turn(failure: BaseException) -> _Activity | None:
    turn, states = getattr(failure, "mesh_turn", (None, ()))
    if turn is None:
        return None
    name, handler = turn.titles()
    key = "" if turn.behaviour.key_type is None else f"({preview([turn.key])})"
    state = [("", value) for value in states]
    # The argument of a watch's turn is the runtime's poll.
    arguments = () if turn.handler.is_watch else turn.arguments or ()
    return _Activity(f"entity {name}{key}", handler, arguments, state)


def _service(failure: BaseException) -> _Activity | None:
    for step in traceback_steps(failure):
        if step.tb_frame.f_code is serve.__code__:
            variables = step.tb_frame.f_locals
            server = variables["server"]
            name = server.service.name.removeprefix("Main.")
            activity = _Activity(f"service {name}", state=[("", server.state)])
            # The loop never sees the request of a handler that ran on its caller's stack.
            message = getattr(failure, "mesh_request", variables.get("message"))
            if not isinstance(message, Request):
                return activity._replace(message=[message])
            handler = f"{name}.{message.handler.name}"
            return activity._replace(
                handler=handler,
                message=message.arguments[message.handler.hidden :],
                sender=message.caller,
            )
    return None


def _actor(failure: BaseException) -> _Activity:
    """Describe the innermost actor on the stack, or otherwise the outermost function.

    The message and the state are those of the innermost actor or function that receives.
    """
    steps = mesh_steps(failure)
    if not steps:
        return _Activity("")
    innermost: _Activity | None = None
    for step in reversed(steps):
        frame = step.tb_frame
        for first, last, name, parameters in frame.f_globals.get("__mesh_actors__", ()):
            if first <= step.tb_lineno <= last and "<" not in frame.f_code.co_qualname:
                values = frame.f_locals
                state = [(f"{label} = ", values.get(key, UNAVAILABLE)) for label, key in parameters]
                innermost = innermost or _Activity("", "", _last_message(step, first, last), state)
                if name:
                    return innermost._replace(definition=f"actor {name}")
    code, line = steps[0].tb_frame.f_code, steps[0].tb_lineno
    innermost = innermost or _Activity("", "", _last_message(steps[0], code.co_firstlineno, line))
    return innermost._replace(definition=title(code, line))


def _last_message(step: TracebackType, start: int, stop: int) -> list[Any]:
    """Return the last message, if any, of the `receive`s on the lines `start` to `stop`."""
    variables, line = step.tb_frame.f_locals, step.tb_lineno
    # Prefer the innermost `receive` around the crash, and then the nearest one before it.
    candidates = [
        (first <= line <= last, first <= line, first, name)
        for first, last, name in step.tb_frame.f_globals.get("__mesh_receives__", ())
        if start <= first <= stop and name in variables
        # A waiting process sets the messages of its finished `receive`s to None.
        if first <= line <= last or variables[name] is not None
    ]
    message = variables[max(candidates)[-1]] if candidates else TIMEOUT
    return [] if message is TIMEOUT else [message]
