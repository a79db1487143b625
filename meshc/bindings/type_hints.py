"""Translation of Mesh types to Python type hints.

The hint depends on the position: an argument (`given`), a result (`got`), or a part of a result
(`inside`), where a `Result` is not unwrapped.
"""

from typing import Literal

from meshc.bindings.context import BindingContext
from meshc.lower.foreign.descriptors import class_of, declaration_of, is_service
from meshc.modules.naming import python_name
from meshc.types.environment.declarations import StructInfo
from meshc.types.terms.term import UNIT, TCon, TFun, TTuple, TVar, Type, prune

Way = Literal["given", "got", "inside"]

_SCALARS = {"Int": "int", "Float": "float", "String": "str", "Bool": "bool", "Bytes": "bytes"}

# Arguments accept any implementation of these ABCs, including Mesh's own collections.
_ABSTRACT = {"List": "Sequence", "Map": "Mapping", "Set": "Set"}
_CONCRETE = {"List": "list", "Map": "dict", "Set": "set"}

WORKFLOWS = "meshrt.durable.workflows.python"
"""The module with the Python classes of the types of workflows."""

GROUPS = "meshrt.python.clients.group_handle"
STREAMS = "meshrt.python.clients.stream_handle"
WATCHES = "meshrt.python.clients.watch_handle"
NAMES = "meshrt.python.clients.name_handle"

# The module and class name for each type. The module is empty for built-in classes.
_OBJECTS = {
    "Atom": ("", "str"),
    "DateTime": ("datetime", "datetime"),
    "Decimal": ("decimal", "Decimal"),
    "Name": (NAMES, "NameHandle"),
    "Pid": ("meshrt.python.conversion.pid_handle", "PidHandle"),
    "RunState": (WORKFLOWS, "RunState"),
    "RunStatus": (WORKFLOWS, "RunStatus"),
    "ScheduleInfo": (WORKFLOWS, "ScheduleInfo"),
    "WorkflowError": ("meshrt.python.errors", "WorkflowError"),
}


def hint(module: BindingContext, type_: Type, way: Way) -> str:
    """Return the type hint for `type_` in the position `way`, and import the names it needs."""
    type_ = prune(type_)
    if isinstance(type_, TTuple):
        items = ", ".join(hint(module, item, _inner(way)) for item in type_.items)
        return f"tuple[{items}]" if items else "None"
    if isinstance(type_, TFun):
        back: Way = "inside" if way == "given" else "given"
        params = ", ".join(hint(module, param, back) for param in type_.params)
        callable_ = module.names.import_name("collections.abc", "Callable")
        result = (
            "object" if way == "given" and type_.result == UNIT else hint(module, type_.result, way)
        )
        return f"{callable_}[[{params}], {result}]"
    if isinstance(type_, TVar):
        return _anything(module)
    if type_.module is not None:
        is_opaque = is_service(module, type_) or class_of(module, type_) is not None
        if is_opaque:
            return _anything(module)
        info = declaration_of(module, type_)
        if isinstance(info, StructInfo) and info.bound_class is not None:
            return declared_hint(module, info)
        return module.public(type_.module, ("type", type_.name))
    return _of_library(module, type_, way)


def declared_hint(module: BindingContext, info: StructInfo) -> str:
    """Return the hint of a bound struct: a call that imports the class when it is evaluated."""
    find = module.runtime("meshrt.python.imports.name_lookup", "declared_class")
    return f"{find}({info.bound_class!r}, {python_name(str(info.module))!r})"


def _inner(way: Way) -> Way:
    return "inside" if way == "got" else way


def _of_library(module: BindingContext, type_: TCon, way: Way) -> str:
    name = type_.name
    inner = _inner(way)
    if name in _SCALARS:
        return _SCALARS[name]
    if name in _CONCRETE:
        parts = [hint(module, item, inner) for item in type_.args]
        if name != "List" and way != "given":
            # A key is frozen, which its usual hint does not describe.
            is_frozen = any(f"{cls}[" in parts[0] for cls in ("list", "set", "deque"))
            parts[0] = _anything(module) if is_frozen else parts[0]
        items = ", ".join(parts)
        if way != "given":
            return f"{_CONCRETE[name]}[{items}]"
        return f"{module.names.import_name('collections.abc', _ABSTRACT[name])}[{items}]"
    if name == "Option":
        some = hint(module, type_.args[0], inner)
        if some.endswith("None") and way != "given":
            return f"{module.names.import_name('meshrt.values', 'Some')} | {some}"
        return "None" if some == "None" else f"{some} | None"
    if name == "Result" and way == "got":
        # The outcome of a workflow can be a `Result` itself, which is also unwrapped.
        is_outcome = prune(type_.args[1]) == TCon("WorkflowError")
        return hint(module, type_.args[0], way if is_outcome else inner)
    if name == "Result" and way == "inside":
        return " | ".join(module.names.import_name("meshrt.values", cls) for cls in ("Ok", "Err"))
    if name == "Frame":
        variants = ("Text", "Binary", "Close")
        return " | ".join(module.names.import_name("meshrt.values.frame", cls) for cls in variants)
    if name == "Queue" and way != "given":
        deque = module.names.import_name("collections", "deque")
        return f"{deque}[{hint(module, type_.args[0], inner)}]"
    if name == "Run":
        result = hint(module, type_.args[0], "got")
        forms = (False, True) if way == "given" else (module.awaits,)
        return " | ".join(f"{run_class(module, awaits=form)}[{result}]" for form in forms)
    if name == "Signal":
        signal = module.names.import_name(WORKFLOWS, "SignalHandle")
        return f"{signal}[{hint(module, type_.args[0], 'given')}]"
    if name == "Stream":
        item = hint(module, type_.args[0], "inside")
        return f"{module.names.import_name(STREAMS, 'StreamHandle')}[{item}]"
    if name == "Group":
        item = hint(module, type_.args[0], "inside")
        return f"{module.names.import_name(GROUPS, 'GroupHandle')}[{item}]"
    class_path = _OBJECTS.get(name)
    if class_path is None:
        return _anything(module)
    source, cls = class_path
    return module.names.import_name(source, cls) if source else cls


def run_class(module: BindingContext, *, awaits: bool) -> str:
    """Import the blocking or the async handle of a run, and return its name."""
    return module.names.import_name(WORKFLOWS, "AsyncRunHandle" if awaits else "RunHandle")


def _anything(module: BindingContext) -> str:
    return module.names.import_name("typing", "Any")
