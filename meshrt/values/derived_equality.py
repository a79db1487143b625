"""Generation of the equality and the dict hash of a struct or variant.

`meshrt.values.adt` requests each method when it is first called, so start-up pays nothing. The
descriptors in `mesh_types` decide how each field is treated. A struct with the fields
`floor :: Int?` and `rooms :: List<Room>` gets this equality:

    lambda a, b, depth=MAX_RECURSION: (
        b.__class__ is cls
        and (a.floor._0 == b.floor._0 if a.floor.__class__ is Some is b.floor.__class__
             else a.floor is b.floor)
        and equal(a.rooms, b.rooms, depth)
    )

`equal` and `structural_hash` call the methods of nested values until `depth` is used up, and then
continue with an explicit stack. The methods of a `mesh_plain` class use Python's own operators for
all fields. They run in the middle of operations on a shared dict, so they are not preemptible.
"""

lazy from collections.abc import Callable, Iterator
lazy from types import CodeType
lazy from typing import Any

from meshrt.values.structural import LEAVES, MAX_RECURSION, equal, structural_hash

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Protocol

    class _Class(Protocol):
        """The class of a struct or variant."""

        __match_args__: tuple[str, ...]
        mesh_plain: bool


GLOBALS = {"LEAVES": LEAVES, "equal": equal, "structural_hash": structural_hash}
"""The globals of the generated functions. The module that defines `Some` adds that class."""

_SCALARS = ("Int", "Float", "String", "Bool", "Bytes", "Atom", "Json", "DateTime", "Decimal")

# The simulator defines every class again for each machine of each run.
_compiled: dict[str, CodeType] = {}


def equality_of(cls: _Class) -> Callable[..., bool]:
    """Return the function `(a, b, depth)` that compares a value of `cls` with any object."""
    fields = list(_fields(cls))
    # The scalars may decide the result cheaply. The other fields follow in the order of `equal`.
    ordered = [field for field in fields if field[1] in _SCALARS]
    ordered += [field for field in reversed(fields) if field[1] not in _SCALARS]
    tests = [_comparison(path, type_, cls.mesh_plain) for path, type_ in ordered]
    return _function(cls, "a, b", " and ".join(["b.__class__ is cls", *tests]))


def hash_of(cls: _Class) -> Callable[..., int]:
    """Return the function `(a, depth)` that hashes a value of `cls` for Python's dict."""
    parts = [_hashable(path, type_, cls.mesh_plain) for path, type_ in _fields(cls)]
    return _function(cls, "a", f"hash((cls, {', '.join(parts)}))")


def _fields(cls: _Class) -> Iterator[tuple[str, object]]:
    """Yield the path, such as `.floor`, and the type of each field. The type may be unknown."""
    types = getattr(cls, "mesh_types", None)
    for at, slot in enumerate(cls.__match_args__):
        yield f".{slot}", types[at] if types else None


def _comparison(path: str, type_: object, is_plain: bool) -> str:
    """Return an expression that compares the parts of `a` and `b` at `path`."""
    a, b = f"a{path}", f"b{path}"
    match type_:
        case ("Option", item):
            payloads = _comparison(f"{path}._0", item, is_plain)
            return f"({payloads} if {a}.__class__ is Some is {b}.__class__ else {a} is {b})"
        case _ if is_plain or type_ in _SCALARS:
            return f"{a} == {b}"
        case ("Tuple", *items) if items:
            # Python's tuples would equate a NaN with itself.
            tests = [_comparison(f"{path}[{at}]", item, False) for at, item in enumerate(items)]
            return f"({' and '.join(tests)})"
        case ("List", item) if item in _SCALARS and item != "Float":
            return f"{a}.to_python() == {b}.to_python()"
        case ("Type", *_):
            direct = f"{a}.mesh_equals({b}, depth - 1)"
            return f"({direct} if {_may_recurse(a)} else equal({a}, {b}, depth))"
        case (*_,):
            return f"equal({a}, {b}, depth)"
    # The value of a type parameter is often a leaf.
    return f"({a} == {b} if {b}.__class__ is {a}.__class__ in LEAVES else equal({a}, {b}, depth))"


def _hashable(path: str, type_: object, is_plain: bool) -> str:
    """Return an expression that Python can hash in place of the part of `a` at `path`."""
    a = f"a{path}"
    match type_:
        case ("Option", item):
            return f"({_hashable(f'{path}._0', item, is_plain)} if {a}.__class__ is Some else {a})"
        case _ if is_plain or type_ in _SCALARS:
            return a
        case ("Tuple", *items) if items:
            parts = [_hashable(f"{path}[{at}]", item, False) for at, item in enumerate(items)]
            return f"({', '.join(parts)})"
        case ("List", item) if item in _SCALARS:
            return f"tuple({a}.to_python())"
        case ("Type", *_):
            direct = f"{a}.mesh_dict_hash(depth - 1)"
            return f"({direct} if {_may_recurse(a)} else structural_hash({a}, depth))"
    return f"({a} if {a}.__class__ in LEAVES else structural_hash({a}, depth))"


def _may_recurse(value: str) -> str:
    """Return the condition for calling the generated methods of `value` directly."""
    return f"depth and getattr({value}.__class__, 'mesh_is_derived', False)"


def _function(cls: _Class, parameters: str, body: str) -> Callable[..., Any]:
    source = f"lambda {parameters}, depth={MAX_RECURSION}: {body}"
    if source not in _compiled:
        # Crash reports recognize the runtime's frames by their file and module.
        _compiled[source] = compile(source, f"{__file__} (generated)", "eval")
    names: dict[str, object] = {"__name__": __name__, "cls": cls, **GLOBALS}
    if not cls.mesh_plain:
        names["__mesh_preemptible__"] = True
    function: Callable[..., Any] = eval(_compiled[source], names)
    return function
