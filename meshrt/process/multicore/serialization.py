"""Serialization of values and portable functions for worker OS processes.

It uses the C implementation of pickle, which is safe because both sides are the same program. A
closure is serialized as its code and its captured values. Values that are tied to an OS process,
such as pids, connections and iterators, are rejected. So are values that take too long to
serialize, because serialization blocks the scheduler.
"""

import marshal
import pickle
import sys
from collections.abc import Callable
from importlib import import_module
from time import thread_time
from types import BuiltinFunctionType, CellType, CodeType, FunctionType
from typing import Any, Final

from meshrt.library.functions import LIBRARY
from meshrt.library.portable_stdlib import is_portable_stdlib_function
from meshrt.process.core.named_dictionaries import DICTIONARIES
from meshrt.process.core.spawning import ActorStarter
from meshrt.process.core.suspending import Suspending
from meshrt.process.multicore.portable_functions import is_portable
from meshrt.values.adt import Struct
from meshrt.values.collections.range import Range
from meshrt.values.containers import COMPOSITE, CONTAINERS, container_of
from meshrt.values.decimal import Decimal, decimal_of
from meshrt.values.dictionaries import Dictionary, NamedFunction
from meshrt.values.typed import Structure
from meshrt.values.wide_integers import WIDE_INTEGERS

_ENCODE_TIMEOUT: Final = 0.02
"""The CPU time to serialize the function and the arguments of a CPU-bound job.

Limit (processes, seconds): The job runs in the main OS process, not on another core.
"""


class NotPortable(Exception):
    """A value or function that cannot be sent to another OS process."""

    def __init__(self, description: str, value: object = None) -> None:
        super().__init__(description)
        self.value = value


class _DeadlineBuffer:
    """The output buffer of a pickler. Raises `NotPortable` once its CPU time limit is exceeded."""

    __slots__ = ("due", "parts")

    def __init__(self, timeout: float) -> None:
        self.parts: list[bytes] = []
        self.due = thread_time() + timeout

    def write(self, data: bytes) -> None:
        self.parts.append(bytes(data))
        if thread_time() > self.due:
            raise NotPortable("serialization timed out")


def reduce_value(value: Any) -> Any:
    """Implement `Pickler.reducer_override` for Mesh values. Raises `NotPortable`."""
    reduce = _REDUCERS.get(value.__class__)
    if reduce is None:
        reduce = _reducer(value)
    return reduce(value)


class _Pickler(pickle.Pickler):
    reducer_override = staticmethod(reduce_value)


def encode(value: object, timeout: float = _ENCODE_TIMEOUT) -> bytes:
    """Serialize a value.

    Raises `NotPortable` if that is impossible or takes more than `timeout` seconds of CPU time.
    """
    buffer = _DeadlineBuffer(timeout)
    try:
        _Pickler(buffer, pickle.HIGHEST_PROTOCOL).dump(value)
    except (pickle.PicklingError, AttributeError, RecursionError, TypeError, ValueError) as error:
        raise NotPortable(str(error)) from None
    return b"".join(buffer.parts)


# Unpickling is safe here, because the input comes from `encode` in the same program.
decode: Final = pickle.loads


def _reducer(value: Any) -> Callable[[Any], Any]:
    # Use `type`, because the Strings of `sql_strings` report `str` as their `__class__`.
    cls = type(value)
    if container_of(cls) is COMPOSITE:
        reduce = _REDUCERS[value.__class__] = _composite(value.__class__)
        return reduce
    if issubclass(cls, type) or cls is BuiltinFunctionType:
        return _as_usual
    if cls.__module__.startswith("meshrt.") and "__reduce__" in cls.__dict__:
        return _as_usual
    raise NotPortable(f"a value of type {cls.__name__}", value)


def _composite(cls: Any) -> Callable[[Any], Any]:
    # The unpickler calls the class itself, which is faster than `COMPOSITE.rebuild`.
    parts_of = cls.mesh_parts
    if issubclass(cls, Struct):
        return lambda value: (value.mesh_constructor, tuple(parts_of(value)))
    return lambda value: (cls, tuple(parts_of(value)))


def _as_usual(_value: object) -> Any:
    # Fall back to pickle's default: by name, or through `__reduce__`.
    return NotImplemented


def _function(function: FunctionType) -> Any:
    module = function.__module__
    if module == __name__:
        return NotImplemented
    if getattr(sys.modules.get(module), function.__name__, None) is function:
        if "__mesh__" in function.__globals__:
            if not is_portable(function):
                raise NotPortable(f"the function {function.__name__}")
        elif not _is_portable_stdlib(function):
            raise NotPortable(f"{module}.{function.__name__}")
        return _global_function, (module, function.__name__)
    if not is_portable(function):
        raise NotPortable(f"the function {function.__qualname__}")
    return reduce_closure(function)


def reduce_closure(function: FunctionType) -> Any:
    """Implement `Pickler.reducer_override` for a function that is copied as code and variables.

    The copy uses the globals of the module of the same name where it is deserialized. The caller
    decides whether the function may run there.
    """
    code = function.__code__
    encoded_code = _encoded_code.get(id(code))
    if encoded_code is None:
        encoded_code = _encoded_code[id(code)] = code, marshal.dumps(code)
    cells = function.__closure__
    # Captured values may refer to the function itself, so they are restored after its creation.
    arguments = (
        encoded_code[1],
        function.__globals__["__name__"],
        0 if cells is None else len(cells),
    )
    captured = [cell.cell_contents for cell in cells or ()]
    state = captured, function.__defaults__, function.__kwdefaults__, vars(function)
    return _new_function, arguments, state, None, None, _complete_function


def _is_portable_stdlib(function: FunctionType) -> bool:
    """Return whether a runtime function is a portable library function or a value codec."""
    if function.__module__.startswith("meshrt.values."):
        return True
    return any(
        library_function.function is function and is_portable_stdlib_function(library_function)
        for library_function in LIBRARY.values()
    )


# Keyed by identity, because equal code objects may come from different files.
_encoded_code: dict[int, tuple[CodeType, bytes]] = {}
_decoded_code: dict[bytes, CodeType] = {}


def _dictionary(value: Dictionary | NamedFunction) -> Any:
    # The compiler knows which methods a portable function calls on values, but not the static ones.
    if value.name not in DICTIONARIES or (isinstance(value, Dictionary) and not value.has_default):
        raise NotPortable(f"the impl of {value.name}")
    return _named_dictionary, (DICTIONARIES[value.name][0], value.name, *value.arguments)


def _named_dictionary(module: str, name: str, *arguments: Any) -> Any:
    import_module(module)
    _, entry = DICTIONARIES[name]
    return entry(*arguments) if arguments else entry


def _global_function(module: str, name: str) -> Any:
    return getattr(sys.modules[module], name)


def _new_function(marshalled_code: bytes, module: str, cells: int) -> FunctionType:
    # Reuse the code object, so that the interpreter's specialization of it is preserved.
    code = _decoded_code.get(marshalled_code)
    if code is None:
        code = _decoded_code[marshalled_code] = marshal.loads(marshalled_code)
    names = vars(import_module(module))
    return FunctionType(code, names, None, None, tuple(CellType() for _ in range(cells)))


def _complete_function(function: FunctionType, state: tuple[Any, ...]) -> None:
    """Set the captured values, default arguments and attributes of a deserialized function."""
    captured, function.__defaults__, function.__kwdefaults__, function.__dict__ = state
    for cell, value in zip(function.__closure__ or (), captured, strict=True):
        cell.cell_contents = value


def _container(value: Any) -> Any:
    cls = value.__class__
    return _rebuild, (cls, list(CONTAINERS[cls].parts(value)))


def _rebuild(cls: type, parts: list[Any]) -> Any:
    return CONTAINERS[cls].rebuild(cls, parts)


_REDUCERS: Final[dict[type, Callable[[Any], Any]]] = {
    **dict.fromkeys(CONTAINERS, _container),
    Range: lambda value: (Range, (value.start, value.stop)),
    Decimal: lambda value: (decimal_of, (value.text(),)),
    **dict.fromkeys(WIDE_INTEGERS.values(), lambda value: (value.__class__, (value.number,))),
    FunctionType: _function,
    **dict.fromkeys((Dictionary, NamedFunction, Structure), _dictionary),
    ActorStarter: lambda value: (ActorStarter, (value.entry, *value.dictionaries)),
    Suspending: lambda value: (Suspending, (value.generator,)),
    type: _as_usual,
}
