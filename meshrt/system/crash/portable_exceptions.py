"""Exceptions as plain data, from which any OS process can create the `exc_info` of a log record.

A node may lack the class of a worker's exception. Its own exceptions take the same route, so that a
record has no frames of the runtime, no variables and no credentials. The traceback is rebuilt as in
tblib (https://github.com/ionelmc/python-tblib).
"""

import builtins
import re
from functools import lru_cache
from traceback import walk_tb
from types import FunctionType, TracebackType
from typing import Any, Final

from meshrt.system.crash.python_traceback import CALLERS, is_internal
from meshrt.system.redaction import redact

MAX_FRAMES: Final = 100
"""The frames of an exception that an error tracker receives.

Limit (operating, frames): The outermost frames are left out.
"""

_MAX_CAUSES: Final = 10
"""The causes of an exception that an error tracker receives.

Limit (operating, causes): The earliest causes are left out.
"""

Chain = list[dict[str, Any]]
"""An exception and its causes. Each has the `module` and the `name` of its class, the nearest
built-in class as `base`, a `message`, and `frames` of the form `(module, function, file, line)`."""


def to_chain(error: BaseException | None) -> Chain:
    """Describe `error` with its Python frames. The first member of a group counts as its cause."""
    chain: Chain = []
    while error is not None and len(chain) <= _MAX_CAUSES:
        cls = type(error)
        try:
            message = redact(str.__str__(str(error)))
        except Exception:
            message = "<exception str() failed>"
        frames = [
            (str(frame.f_globals.get("__name__")), frame.f_code.co_name, file, line or 0)
            for frame, line in walk_tb(error.__traceback__)
            if not (is_internal(file := frame.f_code.co_filename) or re.search(CALLERS, file))
        ]
        base = next(c.__name__ for c in cls.__mro__ if vars(builtins).get(c.__name__) is c)
        names = {"module": cls.__module__, "name": cls.__name__, "base": base.removesuffix("Group")}
        chain.append({**names, "message": message, "frames": frames[-MAX_FRAMES:]})
        cause = error.__cause__ if error.__suppress_context__ else error.__context__
        error = error.exceptions[0] if isinstance(error, BaseExceptionGroup) else cause
    return chain


def from_chain(chain: Chain) -> BaseException:
    """Return an exception whose class has the name and the built-in base of the original."""
    first, *causes = chain
    cls = _class_like(first["module"], first["name"], first["base"])
    error = cls.__new__(cls, first["message"])
    error.__cause__ = from_chain(causes) if causes else None
    for module, function, file, line in reversed(first["frames"]):
        code = (lambda: (yield)).__code__.replace(co_filename=file, co_name=function)
        # The frame of a generator that has not started refers to no caller.
        frame = FunctionType(code, {"__name__": module})().gi_frame
        error.__traceback__ = TracebackType(error.__traceback__, frame, -1, line)
    return error


# A class is a reference cycle, so a new one for each crash would leave garbage.
@lru_cache(maxsize=256)
def _class_like(module: str, name: str, base: str) -> type[BaseException]:
    members = {"__module__": module, "__str__": BaseException.__str__}
    return type(name, (vars(builtins)[base],), members)
