"""Mapping between Python exceptions and Mesh panics or `Err` values."""

import sys
from _signal import NSIG, getsignal  # type: ignore[import-not-found]  # `signal` is slow.
lazy from collections.abc import Callable, Iterator
lazy from typing import Any, NoReturn

from meshrt.python.errors import (
    AuthenticationFailed,
    CallInDoubt,
    CallRejected,
    CallUnavailable,
    ClientError,
    IdReused,
    IncompatibleBuild,
    MeshError,
    MeshPanic,
    Mismatch,
    NotConnected,
    PermissionDenied,
    WorkflowError,
    WrappedException,
    unit_advice,
)
from meshrt.system.crash.report import (
    ExportedException,
    export_traceback,
    hooks,
    message_of,
    traceback_steps,
)
from meshrt.system.loading.loader import python_setup
from meshrt.system.run_mode import RUN_MODE
from meshrt.values import Err, Panic
from meshrt.values.panic import NoStorePanic, RetryRequested
from meshrt.values.preemption_marks import CALLS_IN_PLACE
lazy from meshrt.cluster.wire.statuses import (
    FORBIDDEN,
    INCOMPATIBLE,
    UNAUTHENTICATED,
    is_reused_id,
)
lazy from meshrt.process.core.reason import ExitSignal
lazy from meshrt.values.failure import Cause, Failure

__mesh_preemptible__ = True

# The messages of code that runs outside its loop or thread, by the option that corrects that.
_PLACEMENT_ERRORS = {
    "process": ("signal only works in main thread",),
    "trio": ("must be called from async context", "Task got bad yield"),
    "asyncio": ("no running event loop", "There is no current event loop"),
}


def text_of(failure: BaseException) -> str:
    """Format an exception as `TYPE: MESSAGE`. For a `Mismatch`, return only the message."""
    try:
        message = str(failure)
    except Exception:
        message = "<exception str() failed>"
    if isinstance(failure, Mismatch | ExportedException):
        return message
    if isinstance(failure, RuntimeError | ValueError):
        for option, starts in _PLACEMENT_ERRORS.items():
            if message.startswith(starts):
                message = f"{message.removesuffix('.')}; declare the function with `:{option}`"
    name = failure.__class__.__name__
    return f"{name}: {message}" if message else name


def text_with_advice(failure: BaseException) -> str:
    """Return `text_of(failure)`, and name the manifest's key if Django has not been set up."""
    if isinstance(failure, ExportedException):
        return failure.advised_text
    text = text_of(failure)
    if failure.__class__.__name__ not in ("ImproperlyConfigured", "AppRegistryNotReady"):
        return text
    setup, registry = python_setup(), sys.modules.get("django.apps")
    if (setup and setup[2]) or (registry and registry.apps.ready):
        return text
    advice = "Name Django's settings module in `[python] django` of mesh.toml"
    return f"{text.removesuffix('.')}. {advice}"


def export_failure(failure: BaseException) -> tuple[Any, ...]:
    """Return the arguments with which `import_failure` recreates `failure` in the node."""
    if isinstance(failure, RetryRequested):
        return failure.message, None, True, failure.delay
    panic = failure.message if isinstance(failure, Panic) else None
    cause = failure if panic is None else failure.__cause__
    if cause is None:
        return panic, None
    return panic, (text_of(cause), text_with_advice(cause), *export_traceback(cause))


def import_failure(
    message: str | None,
    exception: tuple[Any, ...] | None,
    is_retry: bool = False,
    delay: int | None = None,
) -> Exception:
    """Return a panic with `message` that `exception` has caused, or else the exception."""
    if is_retry:
        return RetryRequested(message or "", delay)
    cause = None if exception is None else ExportedException(*exception)
    if message is None and cause is not None:
        return cause
    panic = Panic(message or "")
    panic.__cause__ = cause
    return panic


def _is_from_signal_handler(failure: BaseException) -> bool:
    """Return whether a signal handler of the host program raised `failure`, as a timeout does.

    A handler that is no longer installed belonged to the code that was called."""
    if not RUN_MODE.is_hosted:
        return False
    handlers = [*map(_code_of, filter(callable, map(getsignal, range(1, NSIG))))]
    return any(step.tb_frame.f_code in handlers for step in traceback_steps(failure))


def _code_of(handler: Any) -> object:
    """Return the code of a function, a method, a `functools.partial` or a callable object."""
    function = getattr(handler, "func", handler)
    return getattr(function, "__code__", None) or getattr(function.__call__, "__code__", None)


def _let_through(failure: BaseException) -> None:
    """Re-raise `failure` if it terminates the process or the program instead of only the call."""
    if _is_from_signal_handler(failure):
        raise failure
    if isinstance(failure, Exception):
        return
    if isinstance(failure, SystemExit | KeyboardInterrupt | GeneratorExit | ExitSignal):
        raise failure


def panic_of(failure: BaseException, function: str) -> Panic:
    """Return the panic for an exception from `function`. A Mesh panic is returned unchanged."""
    _let_through(failure)
    if isinstance(failure, WrappedException):
        failure = failure.args[0]
    if isinstance(failure, Panic):
        return failure
    panic = Panic(f"{function}: {text_with_advice(failure)}")
    panic.__cause__ = failure
    return panic


def error_of(failure: BaseException, function: str, caught: type | None = None) -> Err:
    """Convert an exception from `function` to an `Err`.

    Without `caught`, the `Err` contains the exception's message. With `caught`, it contains the
    exception itself, and an exception of another type becomes a panic. A Mesh panic is always
    re-raised.
    """
    _let_through(failure)
    if isinstance(failure, WrappedException):
        failure = failure.args[0]
    if hooks.note_failure is not None and not isinstance(failure, Panic):
        hooks.note_failure(failure, text_of(failure))
    if caught is None and not isinstance(failure, Panic):
        return Err(text_of(failure))
    if caught is None or not isinstance(failure, caught) or isinstance(failure, Panic | Mismatch):
        raise panic_of(failure, function)
    return Err(failure)


def to_python_exception(failure: Exception) -> Exception:
    """Return the exception that a Python caller gets when `failure` leaves a Mesh function."""
    if isinstance(failure, MeshError | Mismatch | WorkflowError) or _is_from_signal_handler(
        failure
    ):
        return failure
    if isinstance(failure, NoStorePanic):
        return NotConnected(failure.message)
    message = message_of(failure, has_python_caller=True)
    # Testing for `CallFailed` would load the scheduler into a program that has no processes.
    call = getattr(failure, "failure", None)
    error = _call_error(call, message) if call and isinstance(call, Failure) else MeshPanic(message)
    error.__cause__ = failure.__cause__
    return error.with_traceback(failure.__traceback__)


def _call_error(failure: Failure, message: str) -> Exception:
    if (cls := client_error_class(failure.cause)) is not None:
        return cls(message)
    kind: Any = failure.error.mesh_name
    if failure.is_refusal or failure.cause is Cause.PANICKED:
        return (IdReused if is_reused_id(failure) else CallRejected)(message, kind)
    # The duration is only in the text, because it may come from another node.
    ms = message.partition("timed out after ")[2].partition(" ms")[0]
    if failure.cause is not Cause.EXITED and ms.isdecimal() and len(ms) < 20:
        message += unit_advice(int(ms))
    return (CallInDoubt if failure.may_have_run else CallUnavailable)(message, kind)


def client_error_class(status: int) -> type[ClientError] | None:
    """Return the exception for a status that calls for a change of the client, or else None."""
    return {
        UNAUTHENTICATED: AuthenticationFailed,
        FORBIDDEN: PermissionDenied,
        INCOMPATIBLE: IncompatibleBuild,
    }.get(status)


def raise_mesh_error(cls: type[MeshError], error: object) -> NoReturn:
    """Raise the `MeshError` that represents `Err(error)` in Python."""
    raise cls(error)


def call_callback(
    convert: Callable[[Any], Any], function: Callable[..., Any], *arguments: Any
) -> Any:
    """Call a Python callback from Mesh and convert its result. An exception becomes a panic."""
    try:
        return convert(function(*arguments))
    except Exception as failure:
        raise panic_of(failure, name_of(function))  # noqa: B904  # The panic has its cause.


def name_of(function: Callable[..., Any]) -> str:
    """Return the name of a Python function for a panic message."""
    return getattr(function, "__name__", "function")


def in_place(convert: Callable[[Any], Any], function: Callable[..., Any], *arguments: Any) -> Any:
    """Call a Mesh function from Python and convert its result. A panic becomes `MeshPanic`."""
    try:
        return convert(function(*arguments))
    except Exception as failure:
        raise to_python_exception(failure) from failure.__cause__


def own_panic(failure: Exception) -> Exception:
    """Return a failure of a callback as a panic, which no `Result` of a declaration catches.

    A `Mismatch` and the exception of a signal handler come from Python, and stay as they are."""
    if isinstance(failure, Panic | Mismatch) or _is_from_signal_handler(failure):
        return failure
    return Panic(message_of(failure)).with_traceback(failure.__traceback__)


def callback(function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a Mesh function as a callback for Python code that runs inline.

    The callback cannot block, because that would suspend the Python code partway through.
    """

    def call(*arguments: Any) -> Any:
        CALLS_IN_PLACE.append(None)
        try:
            return function(*arguments)
        except Exception as failure:
            raise own_panic(failure) from None
        finally:
            CALLS_IN_PLACE.pop()

    return call


def pull_items(iterator: Iterator[Any], function: str) -> Iterator[Any]:
    """Yield the items of a Python iterator lazily.

    An exception becomes a panic that names `function`, which returned the iterator.
    """
    try:
        yield from iterator
    except Exception as failure:
        raise panic_of(failure, function)  # noqa: B904  # The panic has its cause.
