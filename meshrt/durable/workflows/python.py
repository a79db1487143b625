"""The Python interface of workflows: handles of runs and signals, and the status of a run.

    run = shop.checkout.start("order-17", 60000)
    run.signal(shop.approval(), True)
    parcel = run.result(10000)

The bindings of a project create the handles. All of them can be used from any thread.
"""

from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import astuple, dataclass, field
from datetime import datetime, timedelta
from enum import StrEnum
from functools import partial
from itertools import chain
from typing import Any, Final, Never, NoReturn, Self, cast

from meshrt.cluster.wire.statuses import cause_of_timeout
from meshrt.durable.entities.interface.runtime import CallFailed
from meshrt.durable.workflows.client import is_not_found
from meshrt.durable.workflows.engine.outcomes import TIMED_OUT
from meshrt.durable.workflows.operations import api, listing, streams
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.record import NEVER
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending, call
from meshrt.python.clients.stream_handle import Reset, StreamHandle
from meshrt.python.conversion.convert import (
    from_datetime,
    to_bool,
    to_datetime,
    to_int,
    to_plain_map,
    to_str,
    to_typed_name,
    wrong,
)
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import (
    Mismatch,
    RunBlocked,
    RunCancelled,
    RunNotFound,
    RunTimeout,
    WorkflowError,
)
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.values import Ok, Variant, stream_event, workflow_error, workflow_state
from meshrt.values.structs import workflows as values

# The arguments of `in_cluster`: the conversion of the result, the function and its arguments.
type _Request[S] = tuple[Callable[[Any], S], Callable[..., Any], *tuple[object, ...]]

_ERRORS: Final = {cls.kind: cls for cls in (RunTimeout, RunNotFound, RunCancelled, RunBlocked)}


class RunState(StrEnum):
    """The state of a run. Each value is the name of a variant of Mesh's `RunState`."""

    QUEUED = "Queued"
    RUNNING = "Running"
    WAITING = "Waiting"
    BLOCKED = "Blocked"
    COMPLETED = "Completed"
    CANCELLED = "Cancelled"


@dataclass(frozen=True, slots=True)
class RunStatus:
    """The state of a run, its current operation, its last error or "", and its attempts.

    `failed` means that the run has completed with `Err`, which `error` then describes.
    """

    state: RunState
    operation: str
    error: str
    attempts: int
    failed: bool = False


@dataclass(frozen=True, slots=True)
class ScheduleInfo:
    """A named schedule. `workflow` is a stored name, and `due` is the time of the next run."""

    name: str
    workflow: str
    cron: str
    zone: str
    due: datetime


class WorkflowClient:
    """The base class of the Python client for a workflow, with `start`, `handle` and more."""

    def __init__(self, use_start_instead: Never) -> None:
        """Make type checkers reject a call, as `__new__` does at run time."""

    def __new__(cls, *_arguments: object, **_keywords: object) -> Self:
        name = cls.__name__
        raise TypeError(f"a plain call of `{name}` would not be durable; use `{name}.start(id, …)`")


@dataclass(frozen=True, slots=True, repr=False)
class SignalHandle[S]:
    """A `Signal<S>`. `convert` checks a Python value, and converts it to the signal's type."""

    signal: values.Signal
    convert: Callable[[S], Any] = field(compare=False)

    def __repr__(self) -> str:
        return str(self.signal)


class _Handle[T]:
    """A `Run<T>`. `convert` turns its result into a Python value, or raises its error."""

    __slots__ = ("_convert", "_digest", "run")

    def __init__(self, run: values.Run, convert: Callable[[Any], T]) -> None:
        self.run = run
        self._convert = convert
        self._digest = b""

    def expect_arguments(self, digest: bytes) -> None:
        """Make each method raise `IdReused` unless the run's arguments have this digest.

        A start with `transaction=` returns before any node has compared them.
        """
        self._digest = digest

    def _checked[S](self, request: _Request[S], *, is_change: bool = False) -> _Request[S]:
        if not self._digest:
            return request
        return request[0], Suspending(_with_check), self.run, self._digest, is_change, *request[1:]

    @property
    def id(self) -> str:
        """The id of the run."""
        return self.run.id

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Handle) and other.run == self.run

    def __hash__(self) -> int:
        return hash(self.run)

    def __repr__(self) -> str:
        return str(self.run)

    def _unwrap(self, outcome: Any, stream: StreamHandle[Any] | None = None, after: int = 0) -> Any:
        """Like `unwrap_outcome`, but say what was not found."""
        if outcome.__class__ is Ok or outcome._0 is not workflow_error.NotFound:
            return unwrap_outcome(outcome)
        text = f"the run `{self.id}` does not exist"
        if stream is not None and after:
            raise RunNotFound(
                f"{text}, or its stream `{stream.stream.text}` has no offset {after}. Pass 0 or "
                "the offset of an event, which is not its index"
            )
        raise RunNotFound(f"{text}. It has expired, or no start with this id has been committed")

    def _result(self, timeout: int | timedelta) -> _Request[T]:
        ms = to_timeout(timeout)

        def convert(outcome: Any) -> T:
            if outcome.__class__ is not Ok and outcome._0 is workflow_error.Timeout:
                raise _no_result("", ms)
            return self._convert(self._unwrap(outcome))

        on_timeout = partial(_raise_no_result, ms)
        return self._checked((convert, Suspending(api.await_run), self.run, ms, on_timeout))

    def _status(self) -> _Request[RunStatus]:
        def convert(outcome: Any) -> RunStatus:
            return from_run_status(self._unwrap(outcome))

        return self._checked((convert, Suspending(api.status), self.run, _raise_timeout))

    def _signal[S](
        self, send: Callable[..., api.Later], signal: SignalHandle[S], value: S, id: str | None
    ) -> _Request[bool]:
        if not isinstance(signal, SignalHandle):
            wrong(signal, "Signal")
        arguments = signal.signal, signal.convert(value)
        request_id = None if id is None else to_str(id)
        return self._changing(bool, send, *arguments, request_id)

    def _cancel(self) -> _Request[bool]:
        return self._changing(bool, api.try_cancel)

    def _resume(self) -> _Request[None]:
        return self._changing(lambda _reply: None, api.resume)

    def _changing[S](
        self, convert: Callable[[Any], S], change: Callable[..., api.Later], *arguments: object
    ) -> _Request[S]:
        request = convert, Suspending(_change), change, self.run, *arguments
        return self._checked(cast("_Request[S]", request), is_change=True)

    def _read[S](
        self, stream: StreamHandle[S], after: int, timeout: int | timedelta | None
    ) -> _Request[tuple[list[tuple[int, S | Reset]], Any]]:
        if not isinstance(stream, StreamHandle):
            wrong(stream, "Stream")

        def convert(result: streams.Events) -> tuple[list[tuple[int, S | Reset]], Any]:
            events, end = result
            to_python = stream.to_python
            return [
                (offset, Reset(e._0) if e.__class__ is stream_event.Reset else to_python(e._0))
                for offset, e in events
            ], end

        ms = NEVER if timeout is None else to_timeout(timeout)
        arguments = self.run, stream.stream, to_int(after), ms, _raise_timeout
        return self._checked((convert, Suspending(streams.next_events), *arguments))


class RunHandle[T](_Handle[T]):
    """A reference to a run, whose methods block the calling thread."""

    __slots__ = ()

    def result(self, timeout: int | timedelta) -> T:
        """Wait up to `timeout` milliseconds for the run, and return its result.

        Raises:
            Mismatch: The timeout is neither an integer nor a `timedelta`.
            MeshError: The workflow returned `Err`.
            RunTimeout, RunNotFound, RunCancelled, RunBlocked: The run has no result.
        """
        return in_cluster(*self._result(timeout))

    def status(self) -> RunStatus:
        """Return the status of the run. Raises `RunNotFound`, or `RunTimeout` if unreachable."""
        return in_cluster(*self._status())

    def signal[S](self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> None:
        """Send `value` to the run. A repeated call with the same `id` has no effect.

        Raises:
            Mismatch: The value does not have the type of the signal.
            RunNotFound: The run does not exist.
            MeshCallError: The request has failed.
        """
        in_cluster(*self._signal(api.signal, signal, value, id))

    def try_signal[S](self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> bool:
        """Send `value` like `signal`, and return False if the run had already finished.

        A repeated call with the same `id` returns the first result.
        """
        return in_cluster(*self._signal(api.try_signal, signal, value, id))

    def cancel(self) -> bool:
        """Request the cancellation of the run. Return False if it has committed or completed.

        Raises `RunNotFound` or `MeshCallError`.
        """
        return in_cluster(*self._cancel())

    def resume(self) -> None:
        """Continue the run if it is blocked. Raises `RunNotFound` or `MeshCallError`."""
        in_cluster(*self._resume())

    def read[S](
        self, stream: StreamHandle[S], *, after: int = 0, timeout: int | timedelta | None = None
    ) -> Iterator[tuple[int, S | Reset]]:
        """Yield the offset and the value of each event of a stream, until the run has completed.

        Args:
            after: The offset of the last event that the caller has seen, or 0.
            timeout: The milliseconds to wait for each event. By default, there is no limit while
                the run can be reached.

        Raises:
            RunCancelled, RunBlocked: The run has not completed, and has no further events.
            RunNotFound: The run does not exist, or its stream does not have the offset `after`.
            RunTimeout: The timeout has passed, or the run cannot be reached.
            MeshCallError: The stream has another type, or is damaged.
        """
        end = None
        while end is None:
            events, end = in_cluster(*self._read(stream, after, timeout))
            yield from events
            after = events[-1][0] if events else after
        self._unwrap(end, stream, after)


class AsyncRunHandle[T](_Handle[T]):
    """A reference to a run, for asyncio and Trio. Cancelling a wait does not cancel the run."""

    __slots__ = ()

    async def result(self, timeout: int | timedelta) -> T:
        """Return the result of the run, like `RunHandle.result`."""
        return await in_cluster_async(*self._result(timeout))

    async def status(self) -> RunStatus:
        """Return the status of the run, like `RunHandle.status`."""
        return await in_cluster_async(*self._status())

    async def signal[S](self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> None:
        """Send `value` to the run, like `RunHandle.signal`."""
        await in_cluster_async(*self._signal(api.signal, signal, value, id))

    async def try_signal[S](
        self, signal: SignalHandle[S], value: S, *, id: str | None = None
    ) -> bool:
        """Send `value`, and return False if the run had finished, like `RunHandle.try_signal`."""
        return await in_cluster_async(*self._signal(api.try_signal, signal, value, id))

    async def cancel(self) -> bool:
        """Request the cancellation of the run, like `RunHandle.cancel`."""
        return await in_cluster_async(*self._cancel())

    async def resume(self) -> None:
        """Continue the run if it is blocked, like `RunHandle.resume`."""
        await in_cluster_async(*self._resume())

    async def read[S](
        self, stream: StreamHandle[S], *, after: int = 0, timeout: int | timedelta | None = None
    ) -> AsyncIterator[tuple[int, S | Reset]]:
        """Yield the offset and the value of each event of a stream, like `RunHandle.read`."""
        end = None
        while end is None:
            events, end = await in_cluster_async(*self._read(stream, after, timeout))
            for after, event in events:
                yield after, event
        self._unwrap(end, stream, after)


@dataclass(frozen=True, slots=True, kw_only=True)
class ListedRun[T](RunStatus):
    """A result of a workflow's `runs`: the status of a run, its id, its handle and its start."""

    id: str
    handle: T
    started: datetime


def iterate_runs[S](
    workflow: Workflow, to_handle: Callable[[values.Run], S], **options: object
) -> Iterator[ListedRun[S]]:
    """Implement a workflow's `runs`. Each page is read when the iteration reaches it."""
    pages = _Pages(workflow, to_handle, options)
    return chain.from_iterable(in_cluster(*request) for request in pages.requests())


def iterate_runs_async[S](
    workflow: Workflow, to_handle: Callable[[values.Run], S], **options: object
) -> AsyncIterator[ListedRun[S]]:
    """Like `iterate_runs`, but wait in asyncio or Trio."""
    pages = _Pages(workflow, to_handle, options)

    async def iterate() -> AsyncIterator[ListedRun[S]]:
        for request in pages.requests():
            for run in await in_cluster_async(*request):
                yield run

    return iterate()


class _Pages[S]:
    """The position of an iteration over runs. The constructor raises `Mismatch`."""

    def __init__(
        self, workflow: Workflow, to_handle: Callable[[values.Run], S], options: dict[str, object]
    ) -> None:
        self._workflow = workflow
        self._to_handle = to_handle
        self._options = _converted(options)
        self._has_more = True

    def requests(self) -> Iterator[_Request[list[ListedRun[S]]]]:
        while self._has_more:
            find = Suspending(partial(listing.find, **self._options))
            yield self._convert, find, self._workflow, listing.PAGE_SIZE

    def _convert(self, page: list[listing.Listed]) -> list[ListedRun[S]]:
        runs = [
            ListedRun(
                *astuple(from_run_status(status)),
                id=id_,
                handle=self._to_handle(api.handle(id_, self._workflow)),
                started=from_datetime(started),
            )
            for id_, status, started in page
        ]
        self._has_more = len(runs) == listing.PAGE_SIZE
        if runs:
            self._options["after_id"] = runs[-1].id
        return runs


def _raise_timeout(failure: CallFailed) -> NoReturn:
    raise RunTimeout(failure.text)


def _raise_no_result(ms: int, failure: CallFailed) -> NoReturn:
    raise _no_result(cause_of_timeout(failure.text), ms)


def _no_result(reason: str, ms: int) -> RunTimeout:
    error = RunTimeout(reason)
    error.timeout = ms
    return error


def _with_check(
    me: Process, run: values.Run, digest: bytes, is_change: bool, *request: Any
) -> api.Later:
    """Make a request to a run that must have the arguments with `digest`."""
    if is_change:
        yield from api.check_arguments(me, run, digest)
    outcome = yield from call(me, *request)
    # A read comes first, so that its own timeout applies.
    if not is_change and outcome is not TIMED_OUT:
        yield from api.check_arguments(me, run, digest)
    return outcome


def _change(me: Process, request: Callable[..., api.Later], *arguments: Any) -> api.Later:
    """Change a run. Raises `RunNotFound`, where Mesh code would panic."""
    try:
        return (yield from request(me, *arguments))
    except CallFailed as failure:
        if is_not_found(failure):
            raise RunNotFound(failure.text) from None
        raise


# ---------------------------------------------------------------- conversions for generated code


# The conversion of each keyword argument of a workflow's methods.
_OPTIONS: Final[dict[str, Callable[[Any], object]]] = {
    "cron": to_str,
    "zone": to_str,
    "priority": to_int,
    "delay": partial(to_timeout, name="delay"),
    "tags": partial(to_plain_map, key=str, item=str),
    "state": lambda state: to_run_state(state),
    "failed": to_bool,
    "after_id": to_str,
}


def with_options(function: Callable[..., api.Later], **options: object) -> Suspending:
    """Return a suspending function with the options that are not None. Raises `Mismatch`."""
    return Suspending(partial(function, **_converted(options)))


def _converted(options: dict[str, object]) -> dict[str, Any]:
    converted = {}
    for name, value in options.items():
        try:
            if value is not None or name == "cron":
                converted[name] = _OPTIONS[name](value)
        except Mismatch as error:
            raise Mismatch(f"in the option `{name}`: {error}") from None
    return converted


def unwrap_outcome(outcome: Any) -> Any:
    """Return the value of a `Result<T, WorkflowError>`, or raise its error."""
    if outcome.__class__ is not Ok:
        raise from_workflow_error(outcome._0)
    return outcome._0


def from_workflow_error(error: Any) -> WorkflowError:
    """Convert Mesh's `WorkflowError` to the exception."""
    return _ERRORS[error.mesh_name](getattr(error, "_0", ""))


def from_run_state(state: Variant) -> RunState:
    """Convert Mesh's `RunState` to the enumeration."""
    return RunState(state.mesh_name)


def from_run_status(status: values.RunStatus) -> RunStatus:
    """Convert Mesh's `RunStatus` to the data class."""
    state = from_run_state(status.state)
    return RunStatus(state, status.operation, status.error, status.attempts, status.failed)


def from_schedule_info(info: values.ScheduleInfo) -> ScheduleInfo:
    """Convert Mesh's `ScheduleInfo` to the data class."""
    return ScheduleInfo(info.name, info.workflow, info.cron, info.zone, from_datetime(info.due))


def to_schedule_info(value: Any) -> values.ScheduleInfo:
    """Invert `from_schedule_info`. Raises `Mismatch` for any other value."""
    if not isinstance(value, ScheduleInfo):
        wrong(value, "ScheduleInfo")
    name, workflow, cron, zone = map(to_str, (value.name, value.workflow, value.cron, value.zone))
    return values.ScheduleInfo(name, workflow, cron, zone, to_datetime(value.due))


def to_workflow_error(value: Any) -> Any:
    """Invert `from_workflow_error`. Raises `Mismatch` for any other value."""
    kind = value.kind if isinstance(value, WorkflowError) else None
    if kind == "Blocked":
        return workflow_error.Blocked(to_str(value.reason))
    if kind not in ("Timeout", "NotFound", "Cancelled"):
        wrong(value, "WorkflowError")
    return getattr(workflow_error, kind)


def to_run_state(value: Any) -> Any:
    """Invert `from_run_state`. Raises `Mismatch` for any other value."""
    if not isinstance(value, RunState):
        wrong(value, "RunState")
    return getattr(workflow_state, value)


def to_run_status(value: Any) -> values.RunStatus:
    """Invert `from_run_status`. Raises `Mismatch` for any other value."""
    if not isinstance(value, RunStatus):
        wrong(value, "RunStatus")
    texts = to_str(value.operation), to_str(value.error)
    state = to_run_state(value.state)
    return values.RunStatus(state, *texts, to_int(value.attempts), to_bool(value.failed))


def to_run(value: Any, result_type: str | None) -> Any:
    """Return the `Run` of a handle. Raises `Mismatch` unless it has `result_type`, if specified."""
    return to_typed_name(
        value.run if isinstance(value, _Handle) else value, values.Run, result_type
    )


def to_signal(value: Any, value_type: str | None) -> Any:
    """Return the `Signal` of a handle, and check its type like `to_run`."""
    signal = value.signal if isinstance(value, SignalHandle) else value
    return to_typed_name(signal, values.Signal, value_type)
