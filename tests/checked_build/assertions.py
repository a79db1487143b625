"""Run-time assertions of the checked build.

`tests.checked_build.lowering` describes each module in tables of constants, and passes every value
to `Assertions.check`. A violation stops the OS process at once. It is not a panic, because a
supervisor, a job or a test could handle a panic and hide it.

* A struct or variant must belong to the type of that module and name. Its fields are checked with
  the type arguments.
* A `Json` must be valid JSON, and an `Int` must fit into 64 bits.
* A type variable accepts any value, but a `List<T>` cannot mix Ints and Strings.
* A function is only checked to be callable, and a pid to be a pid. Their arguments, results and
  messages are checked where the program uses them.

The cost of a check is bounded: it inspects only a few parts of a value, and a site that has run
often inspects only a sample of its values. It still compares the class of every value, and the
range of every value that is itself an Int.
"""

import json
import os
import sys
from contextlib import suppress
from functools import cache
from importlib import import_module
from itertools import islice
from typing import Any, Final, Literal, NoReturn

from meshrt.library.types import LIBRARY_TYPES
from meshrt.values.adt import Struct, Variant
from meshrt.values.builtin import Err, Ok, Some
from meshrt.values.collections.list import List
from meshrt.values.collections.queue import Queue
from meshrt.values.containers import CONTAINERS
from meshrt.values.printer import format_scalar
from meshrt.values.structural import LEAVES

PREFIX: Final = "Mesh assertion failed at "
"""The start of the line that reports a violation on standard error."""

STATUS: Final = 70
"""The exit status after a violation (`EX_SOFTWARE` in sysexits.h)."""

Kind = Literal["library", "declared", "tuple", "function", "variable"]
Term = tuple[Kind, str, tuple[int, ...]]
"""A type: its kind, its name, and the indices of its arguments in the table of types.

A variable without a name accepts any value.
"""

Declaration = tuple[tuple[int, ...], tuple[tuple[int, ...], ...]]
"""The type parameters of a struct or sum type, and the field types of each of its constructors."""

_Arguments = dict[int, tuple[int, "_Arguments"]]

_MAX_PARTS: Final = 40
_MAX_ITEMS: Final = 6
_MAX_JSON_LENGTH: Final = 4096
_MAX_SHOWN_LENGTH: Final = 200

# After this many runs, a site inspects only one in this many values that repeat a class.
_SAMPLING: Final = 64

_INT_MIN: Final = -(1 << 63)
_INT_MAX: Final = (1 << 63) - 1

# The type checker accepts a pool wherever a connection is expected.
_CONNECTIONS: Final = ("SqliteConn", "PgConn", "PoolHandle")
# The types whose values can also be instances of subclasses.
_WITH_SUBCLASSES = ("Pid", "Response", "PgConn")

# No type has values of two of these classes.
_DISTINCT_CLASSES: Final = frozenset({*LEAVES, *CONTAINERS})


class Site:
    """An expression or binding, and the compiler's predictions about its values.

    Args:
        line: The line of its start.
        column: The column of its start.
        inferred: The index of its inferred type.
        low: The lower limit of the Ints in its values.
        high: Their upper limit.
    """

    def __init__(self, line: int, column: int, inferred: int, low: int, high: int) -> None:
        self.position = f"{line}:{column}"
        self.inferred = inferred
        self.low = low
        self.high = high
        self.is_narrow = (low, high) != (_INT_MIN, _INT_MAX)
        self.runs = 0
        self.last_class: type | None = None


class Assertions:
    """The assertions of one module.

    Args:
        path: The module's source file.
        types: The table of types.
        declarations: The structs and sum types in `types`, by their `mesh_type`.
        sites: The arguments of each `Site`.
    """

    def __init__(
        self,
        path: str,
        types: tuple[Term, ...],
        declarations: tuple[tuple[str, Declaration], ...],
        sites: tuple[tuple[int, ...], ...],
    ) -> None:
        self._path = path
        self._types = types
        self._declarations = dict(declarations)
        self._sites = [Site(*fields) for fields in sites]

    def check(self, value: Any, number: int) -> Any:
        """Assert the type and the range of a value at the site `number`, and return the value.

        The cost is bounded: the check inspects at most 40 parts of the value, breadth first.
        """
        site = self._sites[number]
        site.runs += 1
        class_ = value.__class__
        if class_ is site.last_class:
            if class_ is int:
                if site.low <= value <= site.high:
                    return value
            elif site.runs > _SAMPLING and site.runs % _SAMPLING:
                return value
        if not self._conforms(value, site.inferred):
            self._fail(number, f"the type {self._show(site.inferred)}", value)
        if site.is_narrow and not _is_within(value, site.low, site.high):
            self._fail(number, f"the range {site.low}..{site.high}", value)
        site.last_class = class_
        return value

    def check_exact(self, dividend: int, divisor: int, number: int) -> None:
        """Assert that the division at the site `number` leaves no remainder."""
        if divisor and dividend % divisor:
            self._fail(number, f"a multiple of {divisor}", dividend)

    def fail_unmatched(self, value: Any, number: int) -> NoReturn:
        """Report that no arm of the exhaustive match at the site `number` matches a value."""
        self._fail(number, "a match for one of the arms", value)

    def _conforms(self, root: Any, type_: int) -> bool:
        pending: list[tuple[Any, int, _Arguments]] = [(root, type_, {})]
        # A type variable represents any type, but for the same type in all parts of a value.
        instances: dict[int, object] = {}
        for value, index, arguments in islice(pending, _MAX_PARTS):
            while index in arguments:
                index, arguments = arguments[index]
            kind, name, parts = self._types[index]
            if kind == "library":
                if not _has_library_type(value, name):
                    return False
                if parts:
                    pending += [(item, parts[at], arguments) for item, at in _contents(value)]
            elif kind == "declared":
                if not isinstance(value, Struct | Variant) or value.mesh_type != name:
                    return False
                parameters, constructors = self._declarations[name]
                fields = constructors[getattr(value, "mesh_tag", 0)]
                inner = {p: (part, arguments) for p, part in zip(parameters, parts, strict=False)}
                pairs = zip(value.__class__.mesh_parts(value), fields, strict=False)
                pending += [(item, field, inner) for item, field in pairs]
            elif kind == "tuple":
                if not parts:
                    if value is not None:
                        return False
                elif value.__class__ is tuple and len(value) == len(parts):
                    pending += [(item, parts[at], arguments) for at, item in enumerate(value)]
                else:
                    return False
            elif kind == "function":
                if not callable(value):
                    return False
            elif name:
                identity = _type_identity(value)
                if identity is not None and instances.setdefault(index, identity) != identity:
                    return False
        return True

    def _show(self, index: int, depth: int = 6) -> str:
        kind, name, parts = self._types[index]
        part_texts = [self._show(part, depth - 1) if depth else "…" for part in parts]
        if kind == "tuple":
            return f"({', '.join(part_texts)})"
        if kind == "function":
            return f"Fun({', '.join(part_texts[:-1])}) -> {part_texts[-1]}"
        return f"{name}<{', '.join(part_texts)}>" if part_texts else name or "_"

    def _fail(self, number: int, expected: str, value: Any) -> NoReturn:
        site = self._sites[number]
        _stop(
            f"{PREFIX}{self._path}:{site.position}: expected {expected}, "
            f"found {_describe(value)[:_MAX_SHOWN_LENGTH]}\n"
        )


def _stop(report: str) -> NoReturn:
    # The log may queue or drop a line, and no queue is flushed after this point.
    with suppress(OSError):
        os.write(2, report.encode(errors="backslashreplace"))
    os._exit(STATUS)


def _describe(value: Any, depth: int = 3) -> str:
    """Format a value with the qualified names of its types, which are the subject of a violation.

    It does not call the program's impls, which may fail on a malformed value.
    """
    if isinstance(value, Struct | Variant):
        name, parts = value.mesh_type, value.__class__.mesh_parts(value)
        name += f".{value.mesh_name}" if isinstance(value, Variant) else ""
    elif isinstance(value, tuple):
        name, parts = "", value
    elif value.__class__ in CONTAINERS:
        name, parts = value.__class__.__name__, [item for item, _ in _contents(value)]
    elif value.__class__ in LEAVES:
        return format_scalar(value)
    else:
        return f"<{value.__class__.__name__}>"
    part_texts = [_describe(part, depth - 1) if depth else "…" for part in parts]
    return f"{name}({', '.join(part_texts)})"


def _has_library_type(value: Any, name: str) -> bool:
    if name == "Int":
        return value.__class__ is int and _INT_MIN <= value <= _INT_MAX
    if name == "Json":
        return isinstance(value, str) and (len(value) > _MAX_JSON_LENGTH or _is_json(value))
    return _is_class_of(value.__class__, name)


@cache
def _is_class_of(class_: type, name: str) -> bool:
    """Return whether the library type `name` has values of a class."""
    if not LIBRARY_TYPES[name].classes:
        return name != "Never"
    for type_name in _CONNECTIONS if name in _CONNECTIONS else (name,):
        type_ = LIBRARY_TYPES[type_name]
        for path in type_.classes:
            module, _, attribute = path.rpartition(".")
            # A package that is not loaded has no instances. The module may only re-export a class.
            is_loaded = module in sys.modules or module.rpartition(".")[0] in sys.modules
            expected = getattr(import_module(module), attribute) if is_loaded else None
            if expected is class_ or (type_name in _WITH_SUBCLASSES and expected in class_.__mro__):
                return True
    return False


def _is_json(text: str) -> bool:
    try:
        # `int` rejects NaN and Infinity, which Python accepts but JSON does not.
        json.loads(text, parse_constant=int, parse_int=str)
    except ValueError:
        return False
    return True


def _contents(value: Any) -> list[tuple[Any, int]]:
    """Return some items of a library value, each with the position of its type argument."""
    if isinstance(value, Some | Ok | Err):
        return [(value._0, int(isinstance(value, Err)))]
    container = CONTAINERS.get(value.__class__)
    if container is None or not container.item_size:
        return []
    size = container.item_size
    parts = list(islice(container.parts(value), _MAX_ITEMS * size))
    if isinstance(value, List | Queue) and len(value) > _MAX_ITEMS:
        # A list grows at both ends.
        parts.append((value if isinstance(value, List) else value.items)[len(value) - 1])
    return [(part, at % size) for at, part in enumerate(parts)]


def _type_identity(value: Any) -> object:
    """Return a key that is equal for values of the same type, or None if there is none."""
    if isinstance(value, Struct | Variant):
        return value.mesh_type
    return value.__class__ if value.__class__ in _DISTINCT_CLASSES else None


def _is_within(root: Any, low: int, high: int) -> bool:
    """Return whether the Ints that range analysis tracks in a value lie in an interval."""
    pending = [root]
    for value in islice(pending, _MAX_PARTS):
        if value.__class__ is int and not low <= value <= high:
            return False
        if isinstance(value, tuple):
            pending += value
        elif isinstance(value, List | Some | Ok):
            pending += [item for item, _ in _contents(value)]
    return True
