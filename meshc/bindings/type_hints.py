"""Translation of Mesh types to Python type hints.

The hint depends on the position: an argument (`given`), a result (`got`), or a struct field
(`inside`), which retains its Mesh representation.
"""

from __future__ import annotations

from typing import Literal

from meshc.bindings.context import BindingContext
from meshc.lower.foreign.conversions import class_of, is_service
from meshc.types.terms.term import UNIT, TCon, TFun, TTuple, TVar, Type, prune

Way = Literal["given", "got", "inside"]

_SCALARS = {"Int": "int", "Float": "float", "String": "str", "Bool": "bool", "Bytes": "bytes"}

# Arguments accept any implementation of these ABCs, including Mesh's own collections.
_ABSTRACT = {"List": "Sequence", "Map": "Mapping", "Set": "Set"}
_CONCRETE = {"List": "list", "Map": "dict", "Set": "set"}

WORKFLOWS = "meshrt.workflows.python"
"""The module with the Python classes of the types of workflows."""

GROUPS = "meshrt.python.group_handle"
NAMES = "meshrt.python.name_handle"

# The module and class name for each type. The module is empty for built-in classes.
_OBJECTS = {
    "Atom": ("", "str"),
    "DateTime": ("datetime", "datetime"),
    "Decimal": ("decimal", "Decimal"),
    "Name": (NAMES, "NameHandle"),
    "Pid": ("meshrt.python.pid_handle", "PidHandle"),
    "RunState": (WORKFLOWS, "RunState"),
    "RunStatus": (WORKFLOWS, "RunStatus"),
    "WorkflowError": ("meshrt.python.errors", "WorkflowError"),
}
_OBJECTS_INSIDE = {
    "Atom": ("meshrt.values", "Atom"),
    "DateTime": ("", "int"),
    "Decimal": ("meshrt.values.decimal", "Decimal"),
    "Json": ("", "str"),
    "Pid": ("meshrt.process.core.pid", "Pid"),
}


def hint(module: BindingContext, type_: Type, way: Way) -> str:
    """Return the type hint for `type_` in the position `way`, and import the names it needs."""
    type_ = prune(type_)
    if isinstance(type_, TTuple):
        items = ", ".join(hint(module, item, way) for item in type_.items)
        return f"tuple[{items}]" if items else "None"
    if isinstance(type_, TFun):
        back: Way = "got" if way == "given" else "given"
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
        return _anything(module) if is_opaque else module.public(type_.module, ("type", type_.name))
    return _of_library(module, type_, way)


def _of_library(module: BindingContext, type_: TCon, way: Way) -> str:
    name = type_.name
    if name in _SCALARS:
        return _SCALARS[name]
    if name in _CONCRETE:
        items = ", ".join(hint(module, item, way) for item in type_.args)
        if way == "got":
            return f"{_CONCRETE[name]}[{items}]"
        return f"{module.names.import_name('collections.abc', _ABSTRACT[name])}[{items}]"
    if name == "Option":
        if way == "inside":
            some = module.names.import_name("meshrt.python.classes", "SomeOf")
            some += f"[{hint(module, type_.args[0], way)}]"
            return f"{some} | {module.names.import_name('meshrt.values', 'NoneVariant')}"
        some = hint(module, type_.args[0], way)
        return "None" if some == "None" else f"{some} | None"
    if name == "Result" and way == "got":
        return hint(module, type_.args[0], way)
    if name == "Run" and way != "inside":
        result = hint(module, type_.args[0], "got")
        forms = (False, True) if way == "given" else (module.awaits,)
        return " | ".join(f"{run_class(module, awaits=form)}[{result}]" for form in forms)
    if name == "Signal" and way != "inside":
        signal = module.names.import_name(WORKFLOWS, "SignalHandle")
        return f"{signal}[{hint(module, type_.args[0], 'given')}]"
    if name == "Group" and way != "inside":
        # A message that is a `Result` is not unwrapped.
        message = prune(type_.args[0])
        is_result = isinstance(message, TCon) and message.built_in == "Result"
        item = _anything(module) if is_result else hint(module, message, "got")
        return f"{module.names.import_name(GROUPS, 'GroupHandle')}[{item}]"
    class_path = (_OBJECTS_INSIDE if way == "inside" else _OBJECTS).get(name)
    if class_path is None:
        return _anything(module)
    source, cls = class_path
    return module.names.import_name(source, cls) if source else cls


def run_class(module: BindingContext, *, awaits: bool) -> str:
    """Import the blocking or the async handle of a run, and return its name."""
    return module.names.import_name(WORKFLOWS, "AsyncRunHandle" if awaits else "RunHandle")


def _anything(module: BindingContext) -> str:
    return module.names.import_name("typing", "Any")
