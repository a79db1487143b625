"""The Python interface of workflows: handles of runs and signals, and the status of a run.

    run = shop.checkout.start("order-17", 60000)
    run.signal(shop.approval(), True)
    parcel = run.result(10000)

The bindings of a project create the handles. All of them can be used from any thread.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from enum import StrEnum
from functools import partial
from typing import Any, Final, Generic, Never, NoReturn, Self, TypeVar

from meshrt.entities.interface.runtime import EntityCallFailed
from meshrt.node.wire.statuses import cause_of_timeout
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.python.cluster_calls import in_cluster, in_cluster_async
from meshrt.python.convert import to_int, to_plain_map, to_str, to_typed_name, wrong
from meshrt.python.errors import (
    Mismatch,
    RunBlocked,
    RunCancelled,
    RunNotFound,
    RunTimeout,
    WorkflowError,
)
from meshrt.python.timeouts import to_timeout
from meshrt.values import Ok, Variant, workflow_error, workflow_state
from meshrt.values.structs import workflows as values
from meshrt.workflows import api
from meshrt.workflows.client import is_not_found

S = TypeVar("S")
T_co = TypeVar("T_co", covariant=True)

# The arguments of `in_cluster`: the conversion of the result, the function and its arguments.
_Request = tuple[Callable[[Any], S], Callable[..., Any], *tuple[object, ...]]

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
    """The state of a run, its current operation, its last error or "", and its attempts."""

    state: RunState
    operation: str
    error: str
    attempts: int


class WorkflowClient:
    """The base class of the Python client for a workflow, which has `start` and `handle`."""

    def __init__(self, use_start_instead: Never) -> None:
        """Make type checkers reject a call, as `__new__` does at run time."""

    def __new__(cls, *_arguments: object, **_keywords: object) -> Self:
        name = cls.__name__
        raise TypeError(f"a plain call of `{name}` would not be durable; use `{name}.start(id, …)`")


@dataclass(frozen=True, slots=True, eq=False, repr=False)
class SignalHandle(Generic[S]):
    """A `Signal<S>`. `convert` checks a Python value, and converts it to the signal's type."""

    signal: values.Signal
    convert: Callable[[S], Any]

    def __eq__(self, other: object) -> bool:
        return isinstance(other, SignalHandle) and other.signal == self.signal

    def __hash__(self) -> int:
        return hash(self.signal)

    def __repr__(self) -> str:
        return str(self.signal)


class _Handle(Generic[T_co]):
    """A `Run<T>`. `convert` turns its result into a Python value, or raises its error."""

    __slots__ = ("_convert", "run")

    def __init__(self, run: values.Run, convert: Callable[[Any], T_co]) -> None:
        self.run = run
        self._convert = convert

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

    def _result(self, timeout: int | timedelta) -> _Request[T_co]:
        ms = to_timeout(timeout)

        def convert(outcome: Any) -> T_co:
            if outcome.__class__ is not Ok and outcome._0 is workflow_error.Timeout:
                raise _no_result("", ms)
            return self._convert(unwrap_outcome(outcome))

        return convert, Suspending(api.await_run), self.run, ms, partial(_raise_no_result, ms)

    def _status(self) -> _Request[RunStatus]:
        def convert(outcome: Any) -> RunStatus:
            return from_run_status(unwrap_outcome(outcome))

        return convert, Suspending(api.status), self.run, _raise_timeout

    def _signal(
        self, send: Callable[..., api.Later], signal: SignalHandle[S], value: S, id: str | None
    ) -> _Request[bool]:
        if not isinstance(signal, SignalHandle):
            wrong(signal, "Signal")
        arguments = signal.signal, signal.convert(value)
        request_id = None if id is None else to_str(id)
        return bool, Suspending(_change), send, self.run, *arguments, request_id

    def _cancel(self) -> _Request[bool]:
        return bool, Suspending(_change), api.try_cancel, self.run


class RunHandle(_Handle[T_co]):
    """A reference to a run, whose methods block the calling thread."""

    __slots__ = ()

    def result(self, timeout: int | timedelta) -> T_co:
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

    def signal(self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> None:
        """Send `value` to the run. A repeated call with the same `id` has no effect.

        Raises:
            Mismatch: The value does not have the type of the signal.
            RunNotFound: The run does not exist.
            MeshCallError: The request has failed.
        """
        in_cluster(*self._signal(api.signal, signal, value, id))

    def try_signal(self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> bool:
        """Send `value` like `signal`, and return False if the run had already finished.

        A repeated call with the same `id` returns the first result.
        """
        return in_cluster(*self._signal(api.try_signal, signal, value, id))

    def cancel(self) -> bool:
        """Request the cancellation of the run. Return False if it has committed or completed.

        Raises `RunNotFound` or `MeshCallError`.
        """
        return in_cluster(*self._cancel())


class AsyncRunHandle(_Handle[T_co]):
    """A reference to a run, for asyncio and Trio. Cancelling a wait does not cancel the run."""

    __slots__ = ()

    async def result(self, timeout: int | timedelta) -> T_co:
        """Return the result of the run, like `RunHandle.result`."""
        return await in_cluster_async(*self._result(timeout))

    async def status(self) -> RunStatus:
        """Return the status of the run, like `RunHandle.status`."""
        return await in_cluster_async(*self._status())

    async def signal(self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> None:
        """Send `value` to the run, like `RunHandle.signal`."""
        await in_cluster_async(*self._signal(api.signal, signal, value, id))

    async def try_signal(self, signal: SignalHandle[S], value: S, *, id: str | None = None) -> bool:
        """Send `value`, and return False if the run had finished, like `RunHandle.try_signal`."""
        return await in_cluster_async(*self._signal(api.try_signal, signal, value, id))

    async def cancel(self) -> bool:
        """Request the cancellation of the run, like `RunHandle.cancel`."""
        return await in_cluster_async(*self._cancel())


def _raise_timeout(failure: EntityCallFailed) -> NoReturn:
    raise RunTimeout(failure.text)


def _raise_no_result(ms: int, failure: EntityCallFailed) -> NoReturn:
    raise _no_result(cause_of_timeout(failure.text), ms)


def _no_result(reason: str, ms: int) -> RunTimeout:
    error = RunTimeout(reason)
    error.timeout = ms
    return error


def _change(me: Process, request: Callable[..., api.Later], *arguments: Any) -> api.Later:
    """Signal or cancel a run. Raises `RunNotFound`, where Mesh code would panic."""
    try:
        return (yield from request(me, *arguments))
    except EntityCallFailed as failure:
        if is_not_found(failure):
            raise RunNotFound(failure.text) from None
        raise


# ---------------------------------------------------------------- conversions for generated code


# The conversion of each keyword argument of a workflow's methods.
_OPTIONS: Final[dict[str, Callable[[Any], object]]] = {
    "priority": to_int,
    "delay": partial(to_timeout, name="delay"),
    "tags": partial(to_plain_map, key=str, item=str),
}


def with_options(function: Callable[..., api.Later], **options: object) -> Suspending:
    """Return a function of `api` with the options that are not None. Raises `Mismatch`."""
    converted = {}
    for name, value in options.items():
        try:
            if value is not None:
                converted[name] = _OPTIONS[name](value)
        except Mismatch as error:
            raise Mismatch(f"in the option `{name}`: {error}") from None
    return Suspending(partial(function, **converted))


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
    return RunStatus(from_run_state(status.state), status.operation, status.error, status.attempts)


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
    return values.RunStatus(to_run_state(value.state), *texts, to_int(value.attempts))


def to_run(value: Any, result_type: str | None) -> Any:
    """Return the `Run` of a handle. Raises `Mismatch` unless it has `result_type`, if specified."""
    return to_typed_name(
        value.run if isinstance(value, _Handle) else value, values.Run, result_type
    )


def to_signal(value: Any, value_type: str | None) -> Any:
    """Return the `Signal` of a handle, and check its type like `to_run`."""
    signal = value.signal if isinstance(value, SignalHandle) else value
    return to_typed_name(signal, values.Signal, value_type)
