"""Generated functions that create the records of a class, with one line for each field.

They are compiled on first use, because a program converts few of its types. Every name in their
source is a field or starts with `mesh_`, which no field does.
"""

from functools import update_wrapper
lazy from collections.abc import Callable, Sequence
lazy from typing import Any

from meshrt.values import INT_MAX, INT_MIN
from meshrt.values.slots import alias_of

NATIVE = frozendict(String=str, Int=int, Float=float, Bool=bool, Bytes=bytes)
"""The class of each type that has the same values in both languages."""


def _define(owner: str, lines: list[str], **names: object) -> Any:
    """Return the function `mesh_function` that `lines` define with the globals `names`."""
    names |= {"__name__": __name__, "__mesh_preemptible__": True}
    # Tracebacks omit the files of the runtime's directory.
    exec(compile("\n".join(lines), f"{__file__} ({owner})", "exec", dont_inherit=True), names)
    return names["mesh_function"]


def compile_wrapper(compiled: Any, classes: dict[type, Any]) -> Callable[..., Any]:
    """Return a function from type arguments to a function that wraps a value of `compiled`.

    The record is an instance of `classes[compiled]`, and has its native fields in its own slots.
    """
    fields = zip(compiled.__match_args__, compiled.mesh_types, strict=True)
    natives = [name for name, type_ in fields if type_ in NATIVE]
    is_native = len(natives) == len(compiled.mesh_types)
    lines = [
        "def mesh_function(arguments):",
        "    def wrap(value):",
        "        record = new(classes[compiled])",
        "        record.mesh_value = value",
        "        record.mesh_arguments = arguments",
        f"        record.mesh_snapshots = {'none' if is_native else '{}'}",
        *(f"        record.{alias_of(name)} = value.{name}" for name in natives),
        "        return record",
        "    return wrap",
    ]
    names = {"new": object.__new__, "classes": classes, "compiled": compiled, "none": frozendict()}
    wrapper: Callable[..., Any] = _define(compiled.mesh_name, lines, **names)
    return wrapper


def compile_constructor(
    compiled: Any,
    declared: Any,
    readers: Sequence[Callable[[Any], Any]],
    wrap: Callable[[Any], Any],
) -> Callable[..., Any]:
    """Return the `__new__` method of a record class.

    It has the extra option `mesh_value`, in which `dataclasses.replace` passes the original value,
    whose unknown fields the new one keeps.

    Args:
        compiled: The class of the Mesh values.
        declared: A function with the signature of the method, or None to require all fields.
        readers: For each field, the function that converts a Python value.
        wrap: The function that returns the record of a Mesh value.
    """
    fields = compiled.__match_args__
    count = declared.__code__.co_argcount - 1 if declared else len(fields)
    parameters = "mesh_cls", *fields[:count], "*", *fields[count:], "mesh_value=None"
    lines = [f"def mesh_function({', '.join(parameters)}):"]
    names: dict[str, object] = {"mesh_class": compiled, "mesh_wrap": wrap, "mesh_get": getattr}
    for at, (name, type_) in enumerate(zip(fields, compiled.mesh_types, strict=True)):
        names[f"mesh_read_{at}"] = readers[at]
        line = f"{name} = mesh_read_{at}({name})"
        if type_ in NATIVE:
            names[f"mesh_{type_}"] = NATIVE[type_]
            in_range = f" and {INT_MIN} <= {name} <= {INT_MAX}" if type_ == "Int" else ""
            line = f"if not ({name}.__class__ is mesh_{type_}{in_range}): {line}"
        lines.append(f"    {line}")
    original = "mesh_get(mesh_value, 'mesh_constructor', mesh_class)"
    create = f"(mesh_class if mesh_value is None else {original})"
    lines.append(f"    return mesh_wrap({create}({', '.join(fields)}))")
    constructor = _define(compiled.mesh_name, lines, **names)
    if declared:
        constructor.__defaults__ = declared.__defaults__
        constructor.__kwdefaults__ |= declared.__kwdefaults__ or {}
        update_wrapper(constructor, declared)
    return constructor  # type: ignore[no-any-return]
