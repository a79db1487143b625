"""What an exception of Python becomes: a panic at the line of the call, or an `Err`."""

from __future__ import annotations

from meshrt.crash_report import message_of
from meshrt.python.errors import MeshError, MeshPanic, Mismatch, WrappedException
from meshrt.values import Err, Panic
from meshrt.values.preemption_marks import CALLS_IN_PLACE

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from typing import Any, NoReturn

__mesh_preemptible__ = True


def text_of(failure: BaseException) -> str:
    """`TYPE: MESSAGE`; of a value that is not what was declared the message alone."""
    message = str(failure)
    if isinstance(failure, Mismatch):
        return message
    name = failure.__class__.__name__
    return f"{name}: {message}" if message else name


def _let_through(failure: BaseException) -> None:
    """Raise what ends the process or the program, which is no failure of a call."""
    if isinstance(failure, Exception):
        return
    from meshrt.process.core.reason import ExitSignal

    if isinstance(failure, SystemExit | KeyboardInterrupt | GeneratorExit | ExitSignal):
        raise failure


def panic_of(failure: BaseException, function: str) -> Panic:
    """The panic of a call of `function`. One of the program's own goes through as it is."""
    _let_through(failure)
    if isinstance(failure, WrappedException):
        failure = failure.args[0]
    if isinstance(failure, Panic):
        return failure
    panic = Panic(f"{function}: {text_of(failure)}")
    panic.__cause__ = failure
    return panic


def error_of(failure: BaseException, function: str, caught: type | None = None) -> Err:
    """The `Err` with the text of an exception, or with itself if it is one of `caught`. Raises the
    panic of the call for any other, and for one of the program's own."""
    _let_through(failure)
    if isinstance(failure, WrappedException):
        failure = failure.args[0]
    if caught is None and not isinstance(failure, Panic):
        return Err(text_of(failure))
    if caught is None or not isinstance(failure, caught) or isinstance(failure, Panic | Mismatch):
        raise panic_of(failure, function)
    return Err(failure)


def raised(failure: Exception) -> Exception:
    """What Python code gets for an exception that has come out of a function of the program."""
    if isinstance(failure, MeshError | Mismatch):
        return failure
    panic = MeshPanic(message_of(failure)).with_traceback(failure.__traceback__)
    panic.__cause__ = failure.__cause__
    return panic


def rejected(error: object) -> NoReturn:
    """Raise what Python code gets for an `Err`."""
    raise MeshError(error)


def called(convert: Callable[[Any], Any], function: Callable[..., Any], *arguments: Any) -> Any:
    """What `convert(function(*arguments))` gives, where Python code has given the function to one
    of the program. An exception is a panic there."""
    try:
        return convert(function(*arguments))
    except Exception as failure:
        raise panic_of(failure, name_of(function)) from failure


def name_of(function: Callable[..., Any]) -> str:
    """What a function of Python's is called in a panic."""
    return getattr(function, "__name__", "function")


def in_place(convert: Callable[[Any], Any], function: Callable[..., Any], *arguments: Any) -> Any:
    """What `convert(function(*arguments))` gives, where the program has given the function to
    Python code."""
    try:
        return convert(function(*arguments))
    except Exception as failure:
        raise raised(failure) from failure.__cause__


def own_panic(failure: Exception) -> Exception:
    """The panic that a failure of the program's own code is, whatever Python code it goes through.
    What a conversion has refused stays what it is: a mistake of that Python code."""
    if isinstance(failure, Panic | Mismatch):
        return failure
    return Panic(message_of(failure)).with_traceback(failure.__traceback__)


def callback(function: Callable[..., Any]) -> Callable[..., Any]:
    """A function of the program for Python code that is called in place. It cannot wait: then
    Python code would be left in the middle."""

    def call(*arguments: Any) -> Any:
        CALLS_IN_PLACE.append(None)
        try:
            return function(*arguments)
        except Exception as failure:
            raise own_panic(failure) from None
        finally:
            CALLS_IN_PLACE.pop()

    return call


def pulled(iterator: Iterator[Any], function: str) -> Iterator[Any]:
    """What an iterator of Python's gives, each when it is asked for. An exception is a panic of
    `function`, which gave the iterator."""
    try:
        yield from iterator
    except Exception as failure:
        raise panic_of(failure, function) from None
