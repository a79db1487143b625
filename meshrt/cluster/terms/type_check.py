"""Type checks of serialized terms from an untrusted sender.

Compiled code assumes that each value has its static type, and the decoder checks only the names of
structs and variants. This check runs before the decoder, because decoding creates atoms and calls
the program's `impl Hash`. It ensures that a term has its type if it can be decoded at all.

Types are the descriptors of `meshrt.python.conversion.marshalling`. Only data is accepted. A pid, a
name or a run would let the sender direct the receiver to something that the sender may not use
itself.
"""

import re
from collections.abc import Generator, Iterable, Mapping
from itertools import cycle, repeat
from typing import Any, Final

import msgpack

from meshrt.cluster.terms import codec
from meshrt.cluster.terms.size import MAX_ELEMENTS, excess
from meshrt.values import INT_MAX, TYPES, Atom
from meshrt.values.adt import Struct, wire_name
from meshrt.values.calendar.civil import in_range
from meshrt.values.decimal import MAX_PARSED_LENGTH
from meshrt.values.json.parse import parse as parse_json
from meshrt.values.json.strict_parser import JsonSyntaxError
from meshrt.values.wide_integers import WIDE_INTEGERS

FieldTypes = Mapping[tuple[str, str], str]
"""The printed types of optional fields, by the stored name of the struct and the field's key."""

_Typed = Iterable[tuple[Any, Any]]

_NATIVE: Final = {"Float": float, "Bool": bool, "String": str, "Bytes": bytes}

# The types whose contents the decoder validates.
_TAGGED: Final = {
    "String": codec.SQL,
    "Decimal": codec.DECIMAL,
    "DateTime": codec.INSTANT,
    "Range": codec.RANGE,
    **dict.fromkeys(WIDE_INTEGERS, codec.WIDE),
}
_COLLECTIONS: Final = {"List": codec.LIST, "Set": codec.SET, "Queue": codec.QUEUE, "Map": codec.MAP}
_LEAVES: Final = frozenset({*_NATIVE, *_TAGGED, "Int", "Json", "Atom"})

# The `mesh_types` of the library's generic variants.
_PAYLOADS: Final = {("Option", "Some"): (0,), ("Result", "Ok"): (0,), ("Result", "Err"): (1,)}

_WORD: Final = re.compile(r"[(),<>]|[^(),<> ]+")

_MAX_TYPE_LENGTH: Final = 16_384
"""The length of the signature of a handler or a workflow that a client with a token calls.

Limit (clients, characters): The node refuses the call. For an entity, the limit also applies to a
client with the cookie.
"""

_MAX_TYPE_DEPTH: Final = 100
"""The nesting of the types in the signature that a client with a token calls.

Limit (clients, levels): The call raises `PermissionDenied`.
"""

_MAX_DEPTH: Final = 500
"""The nesting of the values in an argument from a client with a token.

Limit (clients, levels): The call raises `PermissionDenied`.

A collection takes two of msgpack's 1024 levels. Messages and journals need room for theirs.
"""

# The number of values that are checked between two pauses.
_SLICE: Final = 2000


class IllTyped(Exception):
    """A term does not have its type, or the type is not data. The message says which."""


class UnknownDefinition(IllTyped):
    """A term has a struct or a variant that this build lacks."""


class UnknownField(UnknownDefinition):
    """A term has an optional field that this build lacks."""


def check_term(
    data: bytes, printed: str, *, is_signature: bool, other_fields: FieldTypes
) -> Generator[None]:
    """Raise `IllTyped` unless `data` has a type. Yield now and then, so that the caller can pause.

    Args:
        data: A serialized value, or the serialized tuple of arguments.
        printed: A printed type, or a signature such as `(Int, String) -> Bool`.
        is_signature: Whether `printed` is a signature.
        other_fields: The optional fields of other builds.
    """
    type_ = _parse_type(printed, is_signature=is_signature)
    if limit := excess(data):
        raise IllTyped(f"the value {limit}")
    try:
        # An array becomes a tuple, and a map becomes a list of pairs.
        term = msgpack.unpackb(
            data,
            use_list=False,
            strict_map_key=False,
            object_pairs_hook=list,
            max_array_len=codec.MAX_ARRAY,
            max_map_len=codec.MAX_ARRAY,
            max_ext_len=0,
        )
    except ValueError, TypeError, msgpack.UnpackException:
        raise IllTyped("the value is malformed") from None
    if is_signature and term.__class__ is not tuple:
        raise IllTyped("the arguments are not a tuple")
    # Unlike an empty list of arguments, the unit value is nil.
    pending = [iter([(None if is_signature and term == () else term, type_)])]
    count = 0
    while pending:
        if (item := next(pending[-1], None)) is None:
            pending.pop()
        elif parts := _parts(*item, other_fields):
            if len(pending) > _MAX_DEPTH:
                raise IllTyped(f"a value is nested more than {_MAX_DEPTH} levels deep")
            pending.append(iter(parts))
        count += 1
        if count % _SLICE == 0:
            yield


def _parts(term: Any, type_: Any, other_fields: FieldTypes) -> _Typed:
    """Check the outermost level of a term, and return its parts with their types."""
    name, *arguments = type_ if type_.__class__ is tuple else (type_,)
    if name == "Type":
        name, *arguments = arguments
    tag, content = term[0] if term.__class__ is list and term else (None, None)
    if name == "Tuple":
        if not arguments and term is None:
            return ()
        if term.__class__ is tuple and len(term) == len(arguments) > 0:
            return zip(term, arguments, strict=True)
    elif name in _LEAVES:
        if _is_leaf(term, name, tag, content):
            return ()
    elif name in _COLLECTIONS:
        is_whole = tag == _COLLECTIONS[name] and all(piece.__class__ is tuple for _, piece in term)
        if is_whole and _is_numbered(term, 1) and len(arguments) == (2 if name == "Map" else 1):
            return zip((item for _, piece in term for item in piece), cycle(arguments))
    elif tag in (codec.STRUCT, codec.VARIANT) and content.__class__ is str:
        if content.partition("#")[0] == name:
            if tag == codec.STRUCT:
                return _fields(content, term[1:], arguments, other_fields)
            if _is_numbered(term, 0):
                return _payload(content, [part for _, part in term[1:]], arguments)
    elif name not in TYPES:
        raise IllTyped(f"a token can send only data, which `{name}` is not")
    raise IllTyped(f"a value does not have the type {name}")


def _is_numbered(entries: list[tuple[Any, Any]], first: int) -> bool:
    """Return whether the keys after the tag are positions. The decoder would build any key."""
    return all(key == position for position, (key, _) in enumerate(entries[1:], first))


def _is_leaf(term: Any, name: str, tag: Any, content: Any) -> bool:
    if term.__class__ is _NATIVE.get(name) or (name in _TAGGED and tag == _TAGGED[name]):
        if tag == codec.SQL and content.__class__ is tuple:
            # The program would validate the text of a `Blob`, but a database would get its data.
            raise IllTyped("a token cannot send a BLOB or a typed SQL parameter as a String")
        if tag == codec.DECIMAL and content.__class__ is str and len(content) > MAX_PARSED_LENGTH:
            raise IllTyped(f"a Decimal has more than {MAX_PARSED_LENGTH} characters")
        # The decoder would create any atom or collection inside these values.
        parts = content if content.__class__ is tuple else (content,)
        if tag == codec.WIDE and parts[:1] != (name,):
            return False
        is_flat = not any(part.__class__ in (list, tuple) for part in parts)
        return tag is None or (is_flat and len(term) == 1)
    if term.__class__ is int:
        return term <= INT_MAX if name == "Int" else name == "DateTime" and in_range(term)
    if name == "Json" and term.__class__ is str:
        if sum(map(term.count, "[:,")) > MAX_ELEMENTS:
            raise IllTyped(f"a Json value has more than {MAX_ELEMENTS:,} elements")
        try:
            parse_json(term)
        except JsonSyntaxError:
            return False
        return True
    if name == "Atom" and tag == codec.ATOM and content.__class__ is str and len(term) == 1:
        # Atoms are never freed, and all senders share their limit.
        if Atom.find(content) is None:
            raise IllTyped(f"a token cannot create the atom :{content}. Use a sum type or a String")
        return True
    return False


def _fields(
    name: str, entries: list[tuple[Any, Any]], arguments: list[Any], other_fields: FieldTypes
) -> _Typed:
    cls = TYPES.get(name)
    # Without the digest, a receiver of another build would accept the fields under its own types.
    if not isinstance(cls, type) or name != wire_name(cls.mesh_type, cls.mesh_shape):
        raise UnknownDefinition(f"the node has no struct {name.partition('#')[0]} like this")
    declared = dict(zip(cls.mesh_keys, _declared_types(cls), strict=True))
    return [
        (part, _field_type(cls, key, declared, arguments, other_fields)) for key, part in entries
    ]


def _field_type(
    cls: type[Struct],
    key: object,
    declared: dict[str, Any],
    arguments: list[Any],
    other_fields: FieldTypes,
) -> Any:
    if not isinstance(key, str):
        raise IllTyped(f"a value does not have the type {cls.mesh_type}")
    if key in declared:
        return _substitute(declared[key], arguments)
    # The value would be kept unchecked, until a build that declares the field reads it.
    if (printed := other_fields.get((cls.mesh_type, key))) is None:
        raise UnknownField(f"the node has no field `{key.partition('#')[0]}` in {cls.mesh_type}")
    return _substitute(_parse_type(printed, has_parameters=True), arguments)


def _payload(type_name: str, parts: list[Any], arguments: list[Any]) -> _Typed:
    variants = TYPES.get(type_name)
    name, *values = parts or [None]
    if name.__class__ is not str:
        raise IllTyped(f"a value does not have the type {type_name}")
    if not isinstance(variants, dict) or (cls := variants.get(name)) is None:
        raise UnknownDefinition(f"the node has no variant {type_name}.{name.partition('#')[0]}")
    if len(values) != cls.mesh_arity:
        raise IllTyped(f"a value does not have the type {type_name}")
    types = values and (_PAYLOADS.get((type_name, name)) or _declared_types(cls))
    return zip(values, map(_substitute, types, repeat(arguments)), strict=True)


def _declared_types(cls: Any) -> tuple[Any, ...]:
    types: tuple[Any, ...] | None = getattr(cls, "mesh_types", None)
    if types is None:
        raise IllTyped(f"a token can send only data, which `{cls.mesh_type}` is not")
    return types


def _substitute(type_: Any, arguments: list[Any]) -> Any:
    if type_.__class__ is int:
        return arguments[type_] if type_ < len(arguments) else "?"
    if type_.__class__ is tuple:
        return tuple([_substitute(part, arguments) for part in type_])
    return type_


def _parse_type(text: str, *, is_signature: bool = False, has_parameters: bool = False) -> Any:
    """Return the descriptor of a printed type, or of the parameters in a signature.

    With `has_parameters`, the letters from `A` on are the type parameters of a struct.
    """
    words = _WORD.findall(text[:_MAX_TYPE_LENGTH])[::-1]
    unsupported = IllTyped(f"a token can send only data, which `{text}` is not")

    def take(word: str) -> bool:
        return words[-1:] == [word] and bool(words.pop())

    def items(closing: str, depth: int) -> list[Any]:
        found: list[Any] = []
        while not take(closing):
            if found and not take(","):
                raise unsupported
            found.append(one(depth + 1))
        return found

    def one(depth: int) -> Any:
        if not words or depth > _MAX_TYPE_DEPTH:
            raise unsupported
        if take("("):
            return ("Tuple", *items(")", depth))
        name = words.pop()
        if has_parameters and len(name) == 1 and "A" <= name <= "Z":
            return ord(name) - ord("A")
        return ("Type", name, *(items(">", depth) if take("<") else ()))

    type_ = one(0)
    has_result = is_signature and words[-2:] == [">", "-"]
    if len(text) > _MAX_TYPE_LENGTH or (words and not has_result):
        raise unsupported
    return type_
