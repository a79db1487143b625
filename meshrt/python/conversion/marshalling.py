"""Conversion of nested values between Mesh and Python, directed by type descriptors.

A class cannot tell a `Json` from a `String`, and Python's `None` can mean several values. The
compiler therefore describes each type as a constant (`meshc.lower.foreign.descriptors`):

    "Int", ("Map", key, item)          a library type
    ("Tuple", *items)                  a tuple, or `()`
    ("Fun", *parameters, result)       a function
    ("Type", stored_name, *arguments)  a struct or a sum type
    ("Object", dotted_name, module)    an opaque type, and the module that declares it
    ("Custom", to_python, to_mesh)     a handle with generated conversions
    0                                  the first type parameter, in the `mesh_types` of a class
    None                               a type that Python has chosen, which keeps Python's objects
    MESSAGE                            a value in a message whose type is unknown
    PYTHON_MESSAGE                     the same between Python code, which keeps a `datetime`

Each descriptor is compiled once, into a *reader* for values from Python and a *writer* for values
to Python. These are closures that call those of the type's parts. The functions of a declared
type's fields are found when a value arrives, so that recursive types need no special case.

Python sees a struct or a variant as a *record*: an instance of a subclass of the compiled class,
which refers to the Mesh value, and converts a field on first use. Passing a large tree back and
forth therefore costs only as much as Python reads, and an unchanged field returns as the original.
A bound struct is converted at once.

A generic `@python` function receives its descriptors as type evidence. So does a generic function
that sends a value, but only if its type has a `DateTime` or `Json`.
"""

from collections import deque
from contextvars import ContextVar
from functools import lru_cache, partial
lazy from collections.abc import Callable, Sequence
lazy from typing import Any, ClassVar

from meshrt.python.calls.awaitables import SCALAR_CLASSES, awaited
from meshrt.python.conversion import convert
from meshrt.python.conversion.bound_classes import binding_of, struct_bound_to
from meshrt.python.conversion.classes import CLASSES, MeshType
from meshrt.python.conversion.convert import dict_of, set_of, to_items, wrong
from meshrt.python.conversion.record_code import NATIVE, compile_constructor, compile_wrapper
from meshrt.python.conversion.snapshots import Snapshot, has_changed
from meshrt.python.errors import Mismatch
from meshrt.python.exception_mapping import call_callback, in_place, pull_items
from meshrt.python.imports.name_lookup import declared_class
from meshrt.values import INT_MAX, INT_MIN, NONE, TYPES, Atom, Err, List, Map, Ok, Queue, Set, Some
from meshrt.values.collections.iter import Iter
from meshrt.values.decimal import Decimal
lazy from meshrt.process.core.message_types import with_type
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.python.conversion.pid_handle import PidHandle, is_ambiguous, to_pid

TYPE_CHECKING = False

__mesh_preemptible__ = True

MESSAGE = "Message"
PYTHON_MESSAGE = "PythonMessage"

_AMBIGUOUS = (
    "a value in this message could be a DateTime or Json, because its type is unknown. Put the "
    "value in a field of a struct"
)

type Conversion = Callable[[Any], Any]

# Descriptors also arrive from other nodes, and `Custom` ones may be new for each call.
_cached = lru_cache(maxsize=4096)

# The conversion of a message to an untyped pid adds an item here if a value loses its type.
_lost_types: ContextVar[list[None] | None] = ContextVar("mesh lost types", default=None)

# The length up to which a list is read item by item, and the readers of longer lists.
_SHORT = 16
_LIST_READERS: dict[object, Callable[[Any], list[Any]]] = {
    "Int": convert.to_ints,
    "Float": convert.to_floats,
    "String": convert.to_strs,
    "Bool": convert.to_bools,
}

_LEAF_READERS = {
    "Int": convert.to_int,
    "Float": convert.to_float,
    "String": convert.to_str,
    "Bool": convert.to_bool,
    "Bytes": convert.to_bytes,
    "Atom": convert.to_atom,
    "Json": convert.to_json,
    "DateTime": convert.to_datetime,
    "Decimal": convert.to_decimal,
}

# The type of each Python class, for values without a declared type.
_KINDS: dict[type, str] = {
    list: "List",
    dict: "Map",
    frozendict: "Map",
    set: "Set",
    frozenset: "Set",
    deque: "Queue",
}
_KINDS |= {Ok: "Result", Err: "Result", Some: "Option"}


class Record(metaclass=MeshType):
    """A struct or a variant as Python code sees it: a frozen dataclass with Python values.

    A field is converted when it is first read, so a value of any size or depth crosses in constant
    time. The original, `mesh_value`, returns to Mesh unless Python has changed such a field.
    """

    __slots__ = ()

    if TYPE_CHECKING:
        __dataclass_fields__: ClassVar[dict[str, Any]]
    else:
        # Mesh code can hold a record as a `Python` value, whose parts the runtime must not visit.
        mesh_pairs = mesh_order = None
        mesh_display = mesh_inspect = repr
        mesh_hash = hash
        mesh_parts = staticmethod(lambda _record: ())
        __init__ = object.__init__

        def __init_subclass__(cls):
            """Add the properties of the converted fields, and do not register a Mesh type."""
            if "mesh_class" in vars(cls):
                for name, type_ in zip(cls.__match_args__, cls.mesh_types, strict=True):
                    if type_ not in NATIVE:
                        setattr(cls, name, _converted_field(name, type_, cls.mesh_parameters > 0))

    def __eq__(self, other: object) -> bool:
        if not hasattr(other, "mesh_types"):
            return NotImplemented
        return bool(to_mesh(self) == (to_mesh(other) if isinstance(other, Record) else other))

    def __hash__(self) -> int:
        return hash(to_mesh(self))

    def __repr__(self: Any) -> str:
        # An `impl Debug` may hide secrets.
        if self.mesh_class.mesh_inspect is not None:
            return repr(_unwrap(self, self.mesh_arguments))
        form = "{1!r}" if hasattr(self, "mesh_tag") else "{0}={1!r}"
        fields = [form.format(name, getattr(self, name)) for name in self.__match_args__]
        return f"{self.mesh_name}({', '.join(fields)})"

    def __reduce__(self: Any) -> tuple[Any, ...]:
        return _wrap, (_unwrap(self, self.mesh_arguments), self.mesh_arguments)

    @classmethod
    @_cached
    def mesh_compile_new(cls: Any, declared: Any) -> Callable[..., Any]:
        """Return the `__new__` method, as in `compile_constructor`. `...` selects a default."""
        compiled = cls.mesh_class
        return compile_constructor(
            compiled, declared, _field_readers(cls, ()), _declared_writer(compiled, ())
        )

    def mesh_apply(self: Any, method: str, *operands: Any) -> Any:
        """Call the special method `method` that an `impl` has installed on the Mesh class."""
        result = in_place(to_python, getattr(self.mesh_class, method), *to_mesh((self, *operands)))
        return map(to_python, result) if method == "__iter__" else result


def _record_class(cls: Any) -> Any:
    return CLASSES.get(cls) or MeshType(cls.mesh_name, (Record,), {"mesh_class": cls})


def _converted_field(name: str, declared: Any, is_generic: bool) -> property:
    """Return the read-only property of a field that is converted when it is first read."""
    writers = None if is_generic else _writers(declared)
    is_flat = any(declared == ("List", type_) for type_ in NATIVE)

    def get(record: Any) -> Any:
        snapshots = record.mesh_snapshots
        if name in snapshots:
            return snapshots[name].value
        part = getattr(record.mesh_value, name)
        own = _writers(_substitute(declared, record.mesh_arguments)) if writers is None else writers
        # Threads that read the field at the same time must get the same object.
        return snapshots.setdefault(name, Snapshot(own[part.__class__](part), is_flat)).value

    return property(get, _reject_change, _reject_change)


def _reject_change(*_arguments: object) -> None:
    raise AttributeError("readonly attribute")


def _field_types(cls: Any, arguments: tuple[Any, ...]) -> Any:
    return _substitute(cls.mesh_types, arguments) if cls.mesh_parameters else cls.mesh_types


def _substitute(type_: Any, arguments: tuple[Any, ...]) -> Any:
    if type_.__class__ is int:
        return arguments[type_] if arguments else None
    if type_.__class__ is tuple:
        return tuple([_substitute(part, arguments) for part in type_])
    return type_


# ---------------------------------------------------------------- from Mesh to Python


class _FalseErr(Err):
    """An `Err` for Python code, which would take `if order.payment:` for a success.

    `Err` itself must be true, because the runtime writes `refusal or action`.
    """

    __slots__ = ()
    __class__ = Err  # type: ignore[assignment]

    def __bool__(self) -> bool:
        return False

    def __reduce__(self) -> tuple[Any, ...]:
        return _FalseErr, (self._0,)


def to_python(value: Any, type_: Any = None) -> Any:
    """Convert a Mesh value to Python values at every depth.

    Without the descriptor `type_`, a `DateTime` or `Json` is recognized only in a declared field.
    Raises `Mismatch` if a bound class rejects a value, or if a key is unusable in Python.
    """
    return _writers(type_)[value.__class__](value)


class _Writers(dict[type, Any]):
    """The writers of one descriptor, by the class of the value.

    A descriptor may leave a type open, and a sum type has several classes.
    """

    __slots__ = ("type_",)

    def __init__(self, type_: Any) -> None:
        self.type_ = type_

    def __missing__(self, cls: type) -> Conversion:
        write = _compile_writer(cls, self.type_)
        # Python code can create any number of classes, whose instances stay as they are.
        if write is not _same or cls in SCALAR_CLASSES:
            self[cls] = write
        return write


_writers: Callable[[Any], _Writers] = _cached(_Writers)


def _same(value: Any) -> Any:
    return value


def _compile_writer(cls: Any, type_: Any) -> Conversion:
    """Return the function that converts the instances of `cls` with the descriptor `type_`."""
    kind, *parts = type_ if type_.__class__ is tuple else (type_,)
    if kind == "Json":
        return convert.from_json
    if kind == "DateTime":
        return convert.from_datetime
    if kind == MESSAGE:
        if cls in (int, str) or cls.__name__ == "PreciseInstant":
            raise Mismatch(_AMBIGUOUS)
        # The first part replaces the name of a declared type.
        parts = [kind] * (1 + getattr(cls, "mesh_parameters", 0))
    if cls in SCALAR_CLASSES or kind in ("Python", "Object") or cls.__class__ is MeshType:
        return _same
    if kind == "Custom":
        return parts[0]  # type: ignore[no-any-return]
    if hasattr(cls, "mesh_types"):
        return _declared_writer(cls, tuple(parts[1:]))
    if kind == "Fun":
        return partial(_python_function, type_=type_)
    if cls is tuple and kind == "Tuple" and parts:
        return _tuple_writer(parts)
    first_type, last_type = (parts[0], parts[-1]) if parts else (None, None)
    first, last = _writers(first_type), _writers(last_type)
    if cls is tuple:
        return lambda value: tuple([first[item.__class__](item) for item in value])
    if cls is Some:
        return partial(_write_some, first)
    if cls is Ok:
        return lambda value: Ok(first[value._0.__class__](value._0))
    if cls is Err:
        return lambda value: _FalseErr(last[value._0.__class__](value._0))
    if cls is List or cls is Set or cls is Queue:
        return _items_writer(cls, first_type)
    if cls is Map and first_type in ("String", "Int"):
        return lambda value: {key: last[item.__class__](item) for key, item in value.pairs()}
    if cls is Map:
        return lambda value: dict_of(
            [(first[k.__class__](k), last[v.__class__](v)) for k, v in value.pairs()]
        )
    if cls is Iter:
        return lambda value: (first[item.__class__](item) for item in value)
    if cls is Atom:
        return lambda value: value.name
    if cls is Decimal:
        return lambda value: value.number
    if hasattr(cls, "is_routed"):
        return partial(handle_of, message=first_type)
    return (lambda _value: None) if cls is NONE.__class__ else _same


def _tuple_writer(types: Sequence[Any]) -> Conversion:
    if all(type_ in NATIVE for type_ in types):
        return lambda value: value
    writers = [*map(_writers, types)]
    return lambda value: tuple(
        [own[item.__class__](item) for own, item in zip(writers, value, strict=True)]
    )


def _write_some(writers: _Writers, value: Any) -> Any:
    item = writers[value._0.__class__](value._0)
    # Without the wrapper, `Some(None)` would become `None`.
    return Some(item) if item is None or item.__class__ is Some else item


def _items_writer(cls: type, type_: Any) -> Conversion:
    """Return the writer of a List, a Set or a Queue whose items have the descriptor `type_`."""
    own = _writers(type_)
    unpack: Conversion = List.to_python if cls is List else list
    write: Conversion = (
        unpack
        if type_ in NATIVE
        else lambda value: [own[item.__class__](item) for item in unpack(value)]
    )
    if cls is List:
        return write
    collect = set_of if cls is Set else deque
    return lambda value: collect(write(value))


def plain(value: Any) -> Any:
    """Convert a value of a compiled module to Python values. Python values stay as they are."""
    return to_python(value)


def handle_of(pid: Pid, message: Any = None) -> PidHandle:
    """Return a handle for a pid whose messages have the descriptor `message`."""
    if message not in (None, MESSAGE):
        return PidHandle(pid, partial(to_mesh, type_=message), message)
    if hasattr(pid, "is_python_actor"):
        return PidHandle(pid, partial(to_mesh, type_=PYTHON_MESSAGE))
    return PidHandle(pid, partial(_untyped_message, pid))


def _untyped_message(pid: Pid, value: Any) -> Any:
    """Return the object to send to an untyped pid whose reader may be Mesh or Python code."""
    lost: list[None] = []
    with _lost_types.set(lost):
        message = to_mesh(value, MESSAGE)
    return with_type(pid, message, MESSAGE) if lost else message


def _wrap(value: Any, arguments: tuple[Any, ...]) -> Any:
    """Convert a struct or a variant whose type has the descriptors `arguments`."""
    return _declared_writer(value.__class__, arguments)(value)


_wrapper_of = _cached(partial(compile_wrapper, classes=CLASSES))


@_cached
def _declared_writer(compiled: Any, arguments: tuple[Any, ...]) -> Conversion:
    """Return the writer of a struct or a variant whose type has the descriptors `arguments`."""
    cls = _record_class(compiled)
    if hasattr(compiled, "mesh_bound_class"):
        write, parts_of = _tuple_writer(_field_types(cls, arguments)), compiled.mesh_parts

        def create(value: Any) -> Any:
            fields = write(parts_of(value))
            return binding_of(compiled).create(value, fields)

        return create
    wrap: Conversion = _wrapper_of(compiled)(arguments if any(arguments) else ())
    if compiled.mesh_types or not hasattr(compiled, "mesh_tag"):
        return wrap

    def singleton(value: Any) -> Any:
        cls = CLASSES[compiled]
        if cls.mesh_singleton is None:
            record = wrap(value)
            # Another thread may have created the record since the check above.
            if cls.mesh_singleton is None:
                cls.mesh_singleton = record
        return cls.mesh_singleton

    return singleton


def _python_function(function: Any, type_: tuple[Any, ...]) -> Any:
    def call(*arguments: Any) -> Any:
        values = to_mesh(arguments, ("Tuple", *type_[1:-1])) or ()
        return in_place(partial(to_python, type_=type_[-1]), function, *values)

    vars(call)["mesh_original"] = call.__code__, type_, function
    return call


# ---------------------------------------------------------------- from Python to Mesh


def to_mesh(value: Any, type_: Any = None) -> Any:
    """Convert a Python value to the type with the descriptor `type_`, or raise `Mismatch`."""
    return _reader(type_)(value)


@_cached
def _reader(type_: Any) -> Conversion:
    """Return the function that converts Python values to the type with the descriptor `type_`."""
    if type_ in NATIVE:
        return _native_reader(type_)
    if type_ in _LEAF_READERS:
        return _LEAF_READERS[type_]
    kind, *parts = type_ if type_.__class__ is tuple else (type_,)
    match kind:
        case "Type":
            return _declared_reader(parts[0], type_[2:])
        case "Option":
            return _option_reader(_reader(parts[0]))
        case "List" | "Set" | "Queue":
            return _items_reader(kind, parts[0])
        case "Map":
            return _map_reader(parts[0], parts[1])
        case "Tuple" if parts:
            return _tuple_reader([*map(_reader, parts)])
        case "Tuple" if type_ != kind:
            return convert.to_unit
        case "Result":
            return _result_reader(_reader(parts[0]), _reader(parts[1]))
        case "Pid":
            return lambda value: to_pid(value, *parts)
        case "Fun":
            return lambda value: _mesh_function(convert.to_function(value), type_)
        case "Iter":
            return _iterator_reader(_reader(parts[0]))
        case "Object":
            return lambda value: (
                value if isinstance(value, declared_class(*parts)) else wrong(value, parts[0])
            )
        case "Custom":
            return parts[1]  # type: ignore[no-any-return]
        case "Python":
            return _same
        case None | "Message" | "PythonMessage":
            return lambda value: _read_untyped(value, kind)
    return lambda value: convert.to_library_value(to_mesh(value), kind)


def _native_reader(type_: str) -> Conversion:
    cls, read = NATIVE[type_], _LEAF_READERS[type_]
    if cls is int:
        return lambda value: (
            value if value.__class__ is int and INT_MIN <= value <= INT_MAX else read(value)
        )
    return lambda value: value if value.__class__ is cls else read(value)


def _option_reader(read: Conversion) -> Conversion:
    def read_option(value: Any) -> Any:
        if value is None or value is NONE:
            return NONE
        return Some(read(value._0 if value.__class__ is Some else value))

    return read_option


def _items_reader(kind: str, type_: Any) -> Conversion:
    """Return the reader of a List, a Set or a Queue whose items have the descriptor `type_`."""
    read, read_all = _reader(type_), _LIST_READERS.get(type_)

    def read_list(value: Any) -> Any:
        items = value if value.__class__ is list else to_items(value, kind)
        # Checking all items at once has a fixed cost that a short list does not repay.
        if read_all is not None and len(items) > _SHORT:
            return List.adopt(read_all(items))
        return List.adopt([read(item) for item in items])

    if kind == "List":
        return read_list
    collect = Set.from_iterable if kind == "Set" else Queue
    return lambda value: collect(read_list(value))


def _map_reader(key_type: Any, item_type: Any) -> Conversion:
    key, item = _reader(key_type), _reader(item_type)
    collect = Map.of_list if key_type in ("String", "Int") else Map.from_pairs
    return lambda value: collect([(key(k), item(v)) for k, v in convert.to_dict(value).items()])


def _tuple_reader(readers: list[Conversion]) -> Conversion:
    size = len(readers)
    return lambda value: tuple(
        [read(item) for read, item in zip(readers, convert.to_tuple(value, size))]  # noqa: B905 - checked
    )


def _result_reader(read_ok: Conversion, read_error: Conversion) -> Conversion:
    def read_result(value: Any) -> Any:
        if value.__class__ is Ok:
            return Ok(read_ok(value._0))
        if value.__class__ is Err:
            return Err(read_error(value._0))
        return convert.to_library_value(to_mesh(value), "Result")

    return read_result


def _iterator_reader(read: Conversion) -> Conversion:
    return lambda value: Iter(
        pull_items((read(item) for item in convert.to_iterator(value)), "iterator")
    )


def _read_untyped(value: Any, type_: str | None) -> Any:
    cls = value.__class__
    if cls is int:
        return convert.to_int(value)
    if cls in SCALAR_CLASSES:
        return value
    if cls is tuple:
        return tuple([_read_untyped(item, type_) for item in value])
    if cls in _KINDS:
        return to_mesh(value, (_KINDS[cls], type_, type_))
    if hasattr(cls, "mesh_address"):
        return value.pid
    if type_ is None:
        return _unwrap(value, ()) if isinstance(value, Record) else value
    declared = cls if hasattr(cls, "mesh_types") else struct_bound_to(cls)
    own = getattr(value, "mesh_arguments", ()) if declared and type_ == MESSAGE else ()
    kind = {"datetime": "DateTime", "Decimal": "Decimal"}.get(cls.__name__, "Python")
    if (lost := _lost_types.get()) is not None and is_ambiguous([kind, *own]):
        lost.append(None)
    if declared is not None:
        arguments = own or (type_,) * declared.mesh_parameters
        return to_mesh(value, ("Type", declared.mesh_type, *arguments))
    if type_ == PYTHON_MESSAGE:
        return value
    return to_mesh(value, kind)


def _declared_reader(stored_name: str, arguments: tuple[Any, ...]) -> Conversion:
    known = arguments if any(arguments) else ()

    def read(value: Any) -> Any:
        cls = value.__class__
        if cls.__class__ is not MeshType or cls.mesh_type != stored_name:
            return _read_other(value, stored_name, arguments)
        if value.mesh_snapshots or value.mesh_arguments != known:
            return _unwrap(value, known)
        return value.mesh_value

    return read


def _read_other(value: Any, stored_name: str, arguments: tuple[Any, ...]) -> Any:
    """Convert a value to a declared type, of which it is not a record."""
    cls = value.__class__
    if cls is not dict and getattr(cls, "mesh_type", None) == stored_name:
        # Python code has called the class of a compiled module, which checks nothing.
        parts = _read_fields(_record_class(cls), cls.mesh_parts(value), arguments)
        return getattr(value, "mesh_constructor", cls)(*parts)
    struct: Any = TYPES[stored_name]
    if isinstance(struct, dict):
        name = next(iter(struct.values())).mesh_source_type or stored_name
        wrong(value, name.rpartition(".")[2])
    cls = _record_class(struct)
    if not hasattr(struct, "mesh_bound_class"):
        return struct(*_read_fields(cls, convert.to_fields(value, struct), arguments))
    binding = binding_of(struct)
    fields = binding.fields_of(value)
    return binding.constructor_for(value)(*_read_fields(cls, fields, arguments))


def _read_fields(cls: Any, values: Sequence[Any], arguments: tuple[Any, ...]) -> list[Any]:
    readers = _field_readers(cls, arguments)
    return [read(value) for read, value in zip(readers, values)]  # noqa: B905 - one class


@_cached
def _field_readers(cls: Any, arguments: tuple[Any, ...]) -> list[Conversion]:
    """Return the readers of the fields of a record class. `...` selects a field's default."""
    readers = [*map(_reader, _field_types(cls, arguments))]
    for at, field in enumerate(getattr(cls, "mesh_fields", ())):
        if field in cls.mesh_defaults:
            readers[at] = partial(_read_or_default, readers[at], cls.mesh_defaults[field])
        if hasattr(cls, "mesh_bound_class"):
            readers[at] = partial(_read_named, readers[at], f"`{cls.mesh_name}.{field}`")
    return readers


def _read_or_default(read: Conversion, default: Callable[[], Any], value: Any) -> Any:
    return default() if value is ... else read(value)


def _read_named(read: Conversion, title: str, value: Any) -> Any:
    try:
        return read(value)
    except Mismatch as failure:
        raise Mismatch(f"{title}: {failure}") from None


def _unwrap(record: Any, arguments: tuple[Any, ...]) -> Any:
    """Return the current Mesh value of a record, for a type with the descriptors `arguments`."""
    value = record.mesh_value
    own = record.mesh_arguments
    is_same_type = own == arguments or (not arguments and all(part in NATIVE for part in own))
    if is_same_type and not (record.mesh_snapshots and has_changed(record.mesh_snapshots.values())):
        return value
    parts = []
    for name, declared in zip(record.__match_args__, record.mesh_types, strict=True):
        type_ = _substitute(declared, arguments)
        snapshot = record.mesh_snapshots.get(name)
        if type_ != _substitute(declared, own) or (snapshot and has_changed([snapshot])):
            parts.append(to_mesh(getattr(record, name), type_))
        else:
            parts.append(getattr(value, name))
    return getattr(value, "mesh_constructor", value.__class__)(*parts)


def _mesh_function(function: Any, type_: tuple[Any, ...]) -> Any:
    # `functools.wraps` copies the attribute to a function with other code.
    match getattr(function, "mesh_original", None):
        case (code, own, original) if (code, own) == (getattr(function, "__code__", None), type_):
            return original

    def read(result: Any) -> Any:
        return to_mesh(result if type_[-1] in (None, "Python") else awaited(result, ()), type_[-1])

    return lambda *values: call_callback(
        read, function, *map(to_python, values, type_[1:], strict=False)
    )
