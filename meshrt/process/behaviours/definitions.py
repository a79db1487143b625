"""Definitions: the name of the actor, service, supervisor or function that a process runs."""

import sys
from collections.abc import Callable
from types import CodeType, FrameType, GeneratorType
from typing import Any, Final

from meshrt.process.behaviours.service import Server
from meshrt.process.core.entry_points import function_of
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.system.crash.report import UnhandledErr, is_part, title


def definition(process: Process) -> tuple[str, str]:
    """Return the module and name of the actor, service, supervisor or function of a process.

    Both are empty if the process runs no user code.
    """
    role = process.role
    # Built-in services, such as the supervisor service, have no module.
    if isinstance(role, Server) and "." in role.service.name:
        module, _, name = role.service.name.rpartition(".")
        return module, name
    if process.start is not None:
        return entry_definition(*process.start)
    if process is scheduler.running or process.parked_frame is not None:
        return _outermost(process.parked_frame or sys._getframe())
    steps = getattr(process.carrier.step, "__self__", None)
    while isinstance(steps, GeneratorType):
        name_entry = _NAMES.get(id(steps.gi_code)) or _name_of(steps.gi_frame)
        if name_entry[0]:
            return name_entry[:2]
        steps = steps.gi_yieldfrom
    return "", ""


def qualified_definition(process: Process) -> str:
    """Return the `definition` of a process as `Module.name`, or "" if it has none."""
    return _qualified_name(*definition(process))


def key_title(process: object) -> str:
    """Return the service and the key of a process, such as `Room("red")`, or "" if it has none."""
    role = getattr(process, "role", None)
    return role.title if isinstance(role, Server) else ""


def crashed_definition(failure: BaseException) -> str:
    """Return the qualified definition in which `failure` was raised, or "" if there is none.

    It comes from the traceback, because a handler can run on the stack of another process.
    """
    role = getattr(scheduler.running, "role", None)
    if isinstance(role, Server) and "." in role.service.name:
        return role.service.name
    if isinstance(failure, UnhandledErr) and failure.code is not None:
        # The entry function has returned, so only the carrier's frame still refers to it.
        assert failure.__traceback__ is not None
        carrier = failure.__traceback__.tb_frame.f_locals
        if "entry" in carrier:
            return _qualified_name(*entry_definition(carrier["entry"], carrier["arguments"]))
    step = failure.__traceback__
    while step is not None:
        module, name, _ = _name_of(step.tb_frame)
        if module:
            # Only the handlers of services and entities have names that start in upper case.
            owner, _, last = name.rpartition(".")
            return _qualified_name(module, owner if owner and last[0].isupper() else name)
        step = step.tb_next
    return ""


def _qualified_name(module: str, name: str) -> str:
    return f"{module}.{name}" if module else ""


_NAMES: Final[dict[int, tuple[str, str, CodeType]]] = {}
"""A cache of module and function names, keyed by the `id` of the code object.

Identity is needed because two modules can contain equal code objects. Without the cache, each
process would have to materialize a frame object, which takes time and stays allocated.
"""


def _name_of(frame: FrameType | None) -> tuple[str, str, CodeType]:
    """Return the module, function name and code of a frame. The names are empty for runtime
    code.
    """
    assert frame is not None
    code, module = frame.f_code, frame.f_globals.get("__mesh__", "")
    if not module or is_part(code):
        name_entry = _NAMES[id(code)] = "", "", code
    elif " " in code.co_qualname:
        # Several functions were merged into one loop, so the name depends on the line.
        name_entry = module, title(code, frame.f_lineno), code
    else:
        name_entry = _NAMES[id(code)] = module, _name(code), code
    return name_entry


def entry_definition(entry: Callable[..., Any], arguments: tuple[Any, ...]) -> tuple[str, str]:
    """Return the `definition` of a process that starts with `entry(process, *arguments)`."""
    function = function_of(entry, arguments)
    if function is None:
        return "", ""
    return function.__globals__["__mesh__"], _name(function.__code__)


def _name(code: CodeType) -> str:
    """Return the name of a function. Closures, such as HTTP handlers, differ by their line."""
    return f"closure:{code.co_firstlineno}" if code.co_name == "<lambda>" else title(code)


def _outermost(frame: FrameType | None) -> tuple[str, str]:
    outermost_name = "", ""
    while frame is not None:
        module, name, _ = _NAMES.get(id(frame.f_code)) or _name_of(frame)
        if module:
            outermost_name = module, name
        frame = frame.f_back
    return outermost_name
