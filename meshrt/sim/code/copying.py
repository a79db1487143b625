"""Copying of functions and values between machines.

A copy refers to functions and types by name, so it uses the modules of the isolate that unpacks it.
It is also valid in another OS process that has the same program. Importing this module patches
nothing.
"""

import io
import pickle
import sys
from importlib import import_module
from types import FunctionType
from typing import Any, Final

from meshrt.values import Panic

unpack: Final = pickle.loads


class _Pickler(pickle.Pickler):
    """A pickler for Mesh values, including closures, which are copied as code and variables."""

    def __init__(self, file: io.BytesIO) -> None:
        super().__init__(file, pickle.HIGHEST_PROTOCOL)
        # The running machine's copy, because it recognizes values by their classes.
        self.values = import_module("meshrt.process.multicore.serialization")
        self.closures: list[FunctionType] = []

    def reducer_override(self, value: Any) -> Any:
        if value.__class__.__module__ == "meshrt.durable.workflows.registry":
            # The function value of a step captures its definition.
            return value.__class__, tuple(value)
        if value.__class__.__module__ == "meshrt.process.core.key_pid":
            # The pid of a key names no node, so it is valid on every machine.
            return value.__class__, (value.service, value.key, value.id)
        if value.__class__ is not FunctionType:
            return self.values.reduce_value(value)
        if value.__globals__.__class__ is not dict:
            # `linking` has created it, so its module has other definitions on this machine.
            raise self.values.NotPortable("a function from another build")
        if getattr(sys.modules.get(value.__module__), value.__qualname__, None) is value:
            return NotImplemented
        self.closures.append(value)
        return self.values.reduce_closure(value)


def _variables(function: FunctionType) -> dict[str, Any]:
    """Return the captured variables. The compiler stores some of them as default arguments."""
    code, defaults = function.__code__, function.__defaults__ or ()
    names = (*code.co_freevars, *code.co_varnames[code.co_argcount - len(defaults) :])
    values = (*(cell.cell_contents for cell in function.__closure__ or ()), *defaults)
    return dict(zip(names, values, strict=False)) | (function.__kwdefaults__ or {})


def _try_pack(value: object) -> tuple[bytes, str, list[FunctionType]]:
    """Return the serialized value or a description of the obstacle, and the closures so far."""
    file = io.BytesIO()
    pickler = _Pickler(file)
    try:
        pickler.dump(value)
    except pickler.values.NotPortable as error:
        is_pid = isinstance(error.value, import_module("meshrt.process.api").Pid)
        return b"", "a pid" if is_pid else str(error), pickler.closures
    except (pickle.PicklingError, RecursionError) as error:
        return b"", f"a value that cannot be serialized ({error})", pickler.closures
    return file.getvalue(), "", []


def pack(value: object, description: str = "the function") -> bytes:
    """Serialize a value for `unpack`.

    Panics if it contains a connection, a pid other than a key's, or another value that belongs to
    one machine. The message names the captured variable, or otherwise `description`.
    """
    packed, obstacle, closures = _try_pack(value)
    if packed:
        return packed
    culprits = (
        f"the captured variable `{name}`"
        for closure in reversed(closures)
        for name, captured in _variables(closure).items()
        if _try_pack(captured)[1]
    )
    raise Panic(
        f"{next(culprits, description)} cannot be copied to another machine, because it contains "
        f"{obstacle}. Create or look up that value on the machine that uses it"
    )


def pack_stub(step: str, fake: object) -> bytes:
    """Serialize the fake of the step with this stored name, like `pack`."""
    try:
        return pack(fake)
    except Panic as failure:
        raise Panic(f"the stub of `{step.removeprefix('Main.')}`: {failure.message}") from None
