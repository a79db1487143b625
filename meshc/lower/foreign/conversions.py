"""Marshalling between Mesh and Python values, generated as Python source.

The declared types select the conversions at compile time. At run time, only the values that come
from Python are checked.
"""

from __future__ import annotations

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Lowerer, ModuleContext
from meshc.lower.foreign.names import parse_expression, resolve_dotted
from meshc.lower.pyast.names import Locals, slot_name
from meshc.types.environment.declarations import StructInfo, SumInfo, TypeInfo
from meshc.types.foreign.marshalling import CONVERTIBLE, Marshalling
from meshc.types.terms.term import (
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    children,
    free_variables,
    prune,
    substitute,
)

_CONVERT = "meshrt.python.convert"

# The Python classes of the types that need no conversion.
_CLASSES = {"Int": "int", "Float": "float", "String": "str", "Bool": "bool", "Bytes": "bytes"}

# Key types that user code never compares, so a map's dict stores them unwrapped.
_PLAIN = frozenset({*_CLASSES, "Atom"})


class Conversions:
    """A generator of conversion code for one foreign function.

    `function` is the name shown in error messages. If `crosses_threads` is true, the Python code
    and the iterators that it returns run in a separate thread.
    """

    def __init__(self, f: Lowerer, function: str, *, crosses_threads: bool) -> None:
        self.f = f
        self.function = function
        self.crosses_threads = crosses_threads

    def runtime(self, name: str, module: str = _CONVERT) -> str:
        """Import a name from the runtime and return its global name."""
        return self.f.runtime(module, name)

    def copied(self, type_: Type, value: str) -> str:
        """Return source that copies a Mesh value if threads would otherwise share its collections.

        A conversion creates new collections, but passes some values as they are, such as structs.
        """
        if not (self.crosses_threads and self._has_unconverted_part(type_)):
            return value
        return f"{self.runtime('copy_for_thread', 'meshrt.python.thread_copy')}({value})"

    def _has_unconverted_part(self, type_: Type) -> bool:
        type_ = prune(type_)
        if isinstance(type_, TVar):
            return True
        if isinstance(type_, TFun):
            # Its wrapper copies the arguments and the result.
            return False
        if isinstance(type_, TCon):
            if type_.module is not None:
                return class_of(self.f.module, type_) is None
            if type_.built_in == "Result" or type_.built_in not in CONVERTIBLE:
                return True
        return any(map(self._has_unconverted_part, children(type_)))

    # ------------------------------------------------------------------ from Mesh to Python

    def to_python(self, type_: Type, value: str) -> str:
        """Return source that converts a Mesh value to Python. `value` must be a pure expression."""
        type_ = prune(type_)
        if isinstance(type_, TTuple):
            parts = [self.to_python(t, f"{value}[{at}]") for at, t in enumerate(type_.items)]
            is_same = all(part == f"{value}[{at}]" for at, part in enumerate(parts))
            return value if is_same else f"({', '.join(parts)},)"
        if isinstance(type_, TFun):
            return self.callback(type_, value)
        if isinstance(type_, TVar) or type_.module is not None:
            return self.copied(type_, value)
        match type_.built_in:
            case "Option":
                some = self.to_python(type_.args[0], f"{value}._0")
                return f"(None if {value} is {self.f.runtime('meshrt.values', 'NONE')} else {some})"
            case "List":
                # This is `value.to_python()`, inlined.
                items = f"{value}.items[{value}.start:{value}.stop]"
                item = self.f.names.claim("item")
                converted = self.to_python(type_.args[0], item)
                return items if converted == item else f"[{converted} for {item} in {items}]"
            case "Map":
                return self._dict_of(type_, value)
            case "Set":
                item = self.f.names.claim("item")
                converted = self.to_python(type_.args[0], item)
                return (
                    f"set({value})"
                    if converted == item
                    else f"{{{converted} for {item} in {value}}}"
                )
            case "Atom":
                return f"{value}.name"
            case "Decimal":
                return f"{value}.number"
            case "Json" | "DateTime":
                return f"{self.runtime(f'from_{type_.name.lower()}')}({value})"
            case "Pid":
                return self._address(type_, value)
        return self.copied(type_, value)

    def _dict_of(self, type_: TCon, value: str) -> str:
        key, item = self.f.names.claim("key"), self.f.names.claim("item")
        converted = self.to_python(type_.args[0], key), self.to_python(type_.args[1], item)
        if converted == (key, item):
            key_type = prune(type_.args[0])
            is_plain = isinstance(key_type, TCon) and key_type.built_in in _PLAIN
            return f"dict({value}.{'ordered_entries' if is_plain else 'pairs'}())"
        return f"{{{converted[0]}: {converted[1]} for {key}, {item} in {value}.pairs()}}"

    def _address(self, type_: TCon, value: str) -> str:
        message = prune(type_.args[0]) if type_.args else None
        address = self.runtime("PidHandle", "meshrt.python.pid_handle")
        if message is None or isinstance(message, TVar):
            return f"{address}({value})"
        name = self.f.names.claim("message")
        return f"{address}({value}, lambda {name}: {self.from_python(message, name)})"

    def callback(self, type_: TFun, value: str) -> str:
        """Return the wrapper through which Python code calls the Mesh function `value`."""
        names = [self.f.names.claim(f"arg{at + 1}") for at in range(len(type_.params))]
        arguments = [self.received(t, name) for t, name in zip(type_.params, names, strict=True)]
        result = self.f.names.claim("result")
        converted = self.to_python(type_.result, result)
        function = value
        if arguments != names or converted != result:
            function_name = self.f.names.claim("function")
            called = f"{function_name}({', '.join(arguments)})"
            if converted != result:
                called = f"(lambda {result}: {converted})({called})"
            function = bind_early(function_name, value, f"lambda {', '.join(names)}: {called}")
        module = (
            "meshrt.python.thread" if self.crosses_threads else "meshrt.python.exception_mapping"
        )
        guarded = self.f.names.claim("function")
        listed = ", ".join(names)
        wrapper = bind_early(
            guarded,
            f"{self.runtime('callback', module)}({function})",
            f"lambda {listed}: {guarded}({listed})",
        )
        return self.annotate_function(
            wrapper, names, [*map(self._hint, (*type_.params, type_.result))]
        )

    def annotate_function(self, function: str, names: list[str], hints: list[str]) -> str:
        """Return `function` with `hints` for the parameters `names` and for its result."""
        pairs = zip([*names, "return"], hints, strict=True)
        listed = ", ".join(f"{name!r}: {hint}" for name, hint in pairs)
        return f"{self.runtime('annotate_callback')}({function}, {{{listed}}})"

    def _hint(self, type_: Type) -> str:
        """Return the Python type of the values that a callback takes or returns for `type_`."""
        type_ = prune(type_)
        if isinstance(type_, TTuple):
            return f"tuple[{', '.join(map(self._hint, type_.items))}]" if type_.items else "None"
        if not isinstance(type_, TCon) or type_.module is not None:
            return "object"
        parts = [*map(self._hint, type_.args)]
        match type_.built_in:
            case "List" | "Set" | "Map":
                cls = "dict" if type_.name == "Map" else type_.name.lower()
                return f"{cls}[{', '.join(parts)}]"
            case "Option":
                return "None" if parts == ["None"] else f"{parts[0]} | None"
            case "Atom":
                return "str"
            case "DateTime":
                return self.runtime("datetime", "datetime")
            case "Decimal":
                return self.runtime("Decimal", "decimal")
        return _CLASSES.get(type_.name, "object")

    # ------------------------------------------------------------------ from Python to Mesh

    def received(self, type_: Type, value: str) -> str:
        """Return `from_python` for a complete argument or result, with a copy if it needs one."""
        return self.copied(type_, self.from_python(type_, value))

    def from_python(self, type_: Type, value: str) -> str:
        """Return source that checks the Python variable `value` and converts it to Mesh."""
        type_ = prune(type_)
        if isinstance(type_, TVar):
            return value
        if isinstance(type_, TTuple):
            return self._tuple(type_, value) if type_.items else self._unit(value)
        assert isinstance(type_, TCon), "the type checker rejects function results"
        if type_.module is not None:
            return self._from_user_type(type_, value)
        match type_.built_in:
            case "Python":
                return value
            case "Never":
                return f"{self.runtime('wrong')}({value}, 'Never')"
            case "Int":
                fits = f"{value}.__class__ is int and {-(2**63)} <= {value} <= {2**63 - 1}"
                return f"({value} if {fits} else {self.runtime('to_int')}({value}))"
            case "Float" | "String" | "Bool" | "Bytes":
                cls = _CLASSES[type_.name]
                slow = self.runtime(f"to_{cls}")
                return f"({value} if {value}.__class__ is {cls} else {slow}({value}))"
            case "Option":
                cls = self.f.runtime("meshrt.values", "Some")
                some = f"{cls}({self.from_python(type_.args[0], value)})"
                return f"({self.f.runtime('meshrt.values', 'NONE')} if {value} is None else {some})"
            case "List":
                cls = self.f.runtime("meshrt.values.collections.list", "List")
                return f"{cls}.adopt({self._items(type_, value)})"
            case "Map":
                return self._map(type_, value)
            case "Set":
                set_class = self.f.runtime("meshrt.values.collections.set", "Set")
                return f"{set_class}.of_list({self._items(type_, value)})"
            case "Iter":
                return self._iterator(type_, value)
            case "Pid":
                return f"{self.runtime('to_pid', 'meshrt.python.pid_handle')}({value})"
            case "Result" | "Ordering":
                return f"{self.runtime('to_own')}({value}, {type_.name!r})"
        return f"{self.runtime(f'to_{type_.name.lower()}')}({value})"

    def kept_class(self, result: Type) -> str:
        """Return the source of the class whose instances are results even if they are awaitable."""
        result = prune(result)
        if isinstance(result, TCon) and result.built_in == "Option":
            result = prune(result.args[0])
        if isinstance(result, TVar) or (isinstance(result, TCon) and result.built_in == "Python"):
            return "object"
        python = class_of(self.f.module, result) if isinstance(result, TCon) else None
        return "()" if python is None else resolve_dotted(self.f, python)

    def _unit(self, value: str) -> str:
        scalars = self.runtime("SCALAR_CLASSES", "meshrt.python.awaitables")
        is_scalar = f"{value} is None or {value}.__class__ in {scalars}"
        return f"(None if {is_scalar} else {self.runtime('to_unit')}({value}))"

    def _items(self, type_: TCon, value: str) -> str:
        """Return source that builds a new Python list of the converted items of a list or set."""
        item = prune(type_.args[0])
        if (
            isinstance(item, TCon)
            and item.module is None
            and item.built_in in _CLASSES
            and item.built_in != "Bytes"
        ):
            return f"{self.runtime(f'to_{_CLASSES[item.name]}s')}({value})"
        name = self.f.names.claim("item")
        return f"[{self.from_python(item, name)} for {name} in {self.runtime('to_items')}({value})]"

    def _map(self, type_: TCon, value: str) -> str:
        classes = [
            _CLASSES[argument_type.name]
            for argument_type in map(prune, type_.args)
            if isinstance(argument_type, TCon) and argument_type.built_in in _CLASSES
        ]
        if len(classes) == 2 and classes[0] != "float" and "bytes" not in classes:
            return f"{self.runtime('to_plain_map')}({value}, {', '.join(classes)})"
        key, item = self.f.names.claim("key"), self.f.names.claim("item")
        pair = f"({self.from_python(type_.args[0], key)}, {self.from_python(type_.args[1], item)})"
        pairs = f"[{pair} for {key}, {item} in {self.runtime('to_dict')}({value}).items()]"
        return f"{self.f.runtime('meshrt.values.collections.map', 'Map')}.of_list({pairs})"

    def _iterator(self, type_: TCon, value: str) -> str:
        iter_class = self.runtime("Iter", "meshrt.values.collections.iter")
        module = (
            "meshrt.python.thread" if self.crosses_threads else "meshrt.python.exception_mapping"
        )
        iterator = f"{self.runtime('to_iterator')}({value})"
        items = f"{self.runtime('pull_items', module)}({iterator}, {self.function!r})"
        name = self.f.names.claim("item")
        converted = self.received(type_.args[0], name)
        if converted != name:
            # An item of the wrong type is also reported as a panic in this function.
            checked = self.runtime("pull_items", "meshrt.python.exception_mapping")
            items = f"{checked}(({converted} for {name} in {items}), {self.function!r})"
        return f"{iter_class}({items})"

    def _tuple(self, type_: TTuple, value: str) -> str:
        """Convert a tuple through a module-level helper that takes one parameter per component."""
        inner = self._of_module()
        names = [inner.f.names.claim(f"part{at + 1}") for at in range(len(type_.items))]
        parts = [inner.from_python(t, name) for t, name in zip(type_.items, names, strict=True)]
        converter = parse_expression(self.f, f"lambda {', '.join(names)}: ({', '.join(parts)},)")
        # Iterators report errors under the function's name, so their helpers cannot be shared.
        full = repr(type_)
        key = f"from Python {self.function if 'Iter' in full else ''} {full}"
        reader = ast.unparse(module_constant(self.f, key, "tuple_from_python", converter))
        return f"{reader}(*{self.runtime('to_tuple')}({value}, {len(type_.items)}))"

    def _of_module(self) -> Conversions:
        """Return a `Conversions` for generating a module-level helper."""
        f = Lowerer(self.f.module, Locals(self.f.module.names, None), None, False)
        return self.__class__(f, self.function, crosses_threads=self.crosses_threads)

    # ------------------------------------------------------------------ user-defined types

    def _from_user_type(self, type_: TCon, value: str) -> str:
        module = self.f.module
        assert type_.module is not None
        if is_service(module, type_):
            expected = f"a call or cast of {_unqualified_name(type_.name)}"
            return f"{self.runtime('wrong')}({value}, {expected!r})"
        python = class_of(module, type_)
        if python is not None:
            refused = f"{self.runtime('wrong')}({value}, {_unqualified_name(type_.name)!r})"
            return (
                f"({value} if isinstance({value}, {resolve_dotted(self.f, python)}) else {refused})"
            )
        info = declaration_of(module, type_)
        if isinstance(info, StructInfo):
            fields = dict(zip(info.variables, type_.args, strict=True))
            types = [substitute(t, fields) for t in info.fields.values()]
            variables = set(free_variables(types))
            # Exclude structs that contain iterators, which are tied to the call that returned them.
            crossing = Marshalling(variables, is_async=True, passed_to_python=variables)
            if types and crossing.first(types, to_python=False) is None:
                return f"{self._struct_reader(type_, info, types)}({value})"
        name = type_.name.rpartition(".")[2]
        source_name = "" if type_.stored_name.endswith(f".{name}") else f", {name!r}"
        return f"{self.runtime('to_own')}({value}, {type_.stored_name!r}{source_name})"

    def _struct_reader(self, type_: TCon, info: StructInfo, types: list[Type]) -> str:
        """Return the name of the module-level helper that converts a Python value to a struct."""
        module = self.f.module
        key = f"from Python {type_!r}"
        if key in module.constants:
            return module.constants[key][0]
        name = _unqualified_name(info.name)
        # Register the name before converting the fields, because the struct may be recursive.
        constant = module_constant(self.f, key, f"{name}_from_python", self.f.py.constant(None))
        alias = ast.unparse(constant)
        assert info.module is not None
        cls = module.definition(info.module, ("struct", info.name))
        inner = self._of_module()
        names = [inner.f.names.claim(field) for field in info.fields]
        parts = [
            or_default(module, info, field, part, inner.from_python(t, part))
            for field, t, part in zip(info.fields, types, names, strict=True)
        ]
        slots = tuple(map(slot_name, info.fields))
        renamed = f", {slots!r}" if slots != tuple(info.fields) else ""
        reader = (
            f"{self.runtime('struct_reader')}({name!r}, {tuple(info.fields)!r}, "
            f"lambda: {cls}, lambda {', '.join(names)}: {cls}({', '.join(parts)}){renamed})"
        )
        module.constants[key] = (alias, parse_expression(self.f, reader))
        return alias


def or_default(
    module: ModuleContext, info: StructInfo, field: str, value: str, converted: str
) -> str:
    """Return source for `converted`, or for the field's default if the Python `value` is `...`."""
    if field not in info.defaults:
        return converted
    assert info.module is not None
    default = module.definition(info.module, ("default", info.name, field))
    return f"({default}() if {value} is ... else {converted})"


def bind_early(name: str, value: str, function: str) -> str:
    """Return source for `function` with `name` bound to the current result of `value`.

    This avoids late binding: `value` may be a comprehension variable, which would refer to the last
    item by the time the function is called.
    """
    return f"(lambda {name}: {function})({value})"


def declaration_of(module: ModuleContext, type_: TCon) -> TypeInfo:
    """Return the declaration of a user-defined type."""
    assert type_.module is not None
    return module.effects.modules[type_.module].interface.types[type_.name]


def is_service(module: ModuleContext, type_: TCon) -> bool:
    """Return whether `type_` is a service, as in `Pid<Stock>`. Such a type has no values."""
    return (
        type_.module is not None
        and type_.name not in module.effects.modules[type_.module].interface.types
    )


def class_of(module: ModuleContext, type_: TCon) -> str | None:
    """Return the name of the Python class that a foreign type represents, or None."""
    if type_.module is None or is_service(module, type_):
        return None
    info = declaration_of(module, type_)
    is_foreign = isinstance(info, SumInfo) and info.python is not None
    return info.python.text.strip() if is_foreign else None  # type: ignore[union-attr]


def holds_object(module: ModuleContext, type_: Type) -> bool:
    """Return whether values of a type may be or contain Python objects."""
    seen: set[Type] = set()
    stack = [type_]
    while stack:
        at = prune(stack.pop())
        if at in seen:
            continue
        seen.add(at)
        if isinstance(at, TCon) and at.built_in in ("Python", "Iter"):
            return True
        if isinstance(at, TCon) and at.module is not None:
            if class_of(module, at) is not None:
                return True
            info = declaration_of(module, at)
            if isinstance(info, StructInfo):
                stack += info.fields.values()
        stack += children(at)
    return False


def _unqualified_name(name: str) -> str:
    """Return the name of a type without its inline module qualifier."""
    return name.rpartition(".")[2]
