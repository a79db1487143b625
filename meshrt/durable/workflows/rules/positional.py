"""Positional encoding: named fields in the code, and plain tuples in the store and on the wire.

The order of a class's fields is its format. A later release may append fields, and shares the store
with this one during a rolling upgrade. The decoders therefore set unknown trailing fields aside,
and the encoders write them back. Such fields have no effect on equality.

A `Positional` is a state, a request or a reply, and its fields can have *parts*. A part is either
another `Positional`, or a `NamedTuple` of primitive values, which is cheap enough for long lists.
To change a decoded value and keep its unknown fields, assign to a field of the former, and call
`_replace` on the latter.

To add a field:

* Put a field of a run into the part of its feature. For a new feature, append a part with
  `required=0` to `Record`, with the default None.
* Append the field, with a default. If the class has no `required=` yet, set it to the number of
  fields before the change, and never raise it. `Entry`, `Schedule` and `Advance` have encoders of
  their own.
* Make the field safe to ignore. An older node writes it back with a state or a page, and ignores it
  in a request, a reply or an entry. Only a client's request must have exactly the known fields.
* Clear a part by assigning defaults to its fields, because None would drop the unknown ones. Only
  `fence` and `operation` are dropped as a whole.

The bytes of existing values must not change, because turns compare states and digest requests.
`tests/unit/durable/workflows/test_formats.py` pins them. A `Positional` therefore omits an appended
field that has its default. A nested named tuple such as `Limit` does not, so append the field to
the enclosing class.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import cache, partial
from inspect import get_annotations
from types import GenericAlias, UnionType
from typing import Any, ClassVar, NamedTuple, Self, dataclass_transform

Term = tuple[object, ...]
"""An encoded value. Only its decoder may look inside."""


class _Codec(NamedTuple):
    """The encoding of a field with parts.

    Attributes:
        may_be_empty: Whether the term `()` represents the value `empty`.
    """

    position: int
    decode: Callable[[Any], object]
    encode: Callable[[Any], Term]
    may_be_empty: bool
    empty: tuple[()] | None


@dataclass_transform()
@dataclass(eq=False, repr=False)
class Positional:
    """The base of the data classes that are encoded as the tuples of their fields.

    A field has a primitive value, the type `P` or `P | None` for a part `P`, or `tuple[P, ...]` for
    a named tuple `P`. None is encoded as `()`. So is a part with `required=0` that has only its
    defaults and no unknown fields, which is therefore decoded as None.

    The class statement takes these keywords:

    Args:
        tag: The name of a request's handler or of a command, which becomes `TAG`.
        required: The number of fields that each release writes, if it is not all of them. The
            other fields need defaults.
    """

    TAG: ClassVar[str]
    _NAMES: ClassVar[tuple[str, ...]]
    _COUNT: ClassVar[int]
    _REQUIRED: ClassVar[int]
    _PARTS: ClassVar[list[_Codec]]

    # The encoded defaults of the optional fields, from the last one backwards.
    _DEFAULTS: ClassVar[list[object]]

    unknown_fields: Term = field(default=(), kw_only=True)

    def __init_subclass__(cls, tag: str = "", required: int | None = None) -> None:
        super().__init_subclass__()
        annotations = get_annotations(cls, eval_str=True)
        if annotations:
            # Each generated method adds to the start-up time.
            dataclass(eq=False, repr=False)(cls)
        cls.TAG = tag
        cls._NAMES = tuple(annotations)
        cls._COUNT = len(annotations)
        cls._REQUIRED = cls._COUNT if required is None else required
        cls._PARTS = [
            codec
            for position, annotation in enumerate(annotations.values())
            if (codec := _codec_of(position, annotation))
        ]
        parts = {codec.position for codec in cls._PARTS}
        cls._DEFAULTS = [
            (getattr(cls, name) or ()) if position in parts else getattr(cls, name)
            for position, name in reversed([*enumerate(cls._NAMES)][cls._REQUIRED :])
        ]

    @classmethod
    def from_term(cls, term: object) -> Self:
        """Invert `to_term`. Raises `TypeError` if a tuple is missing or too short."""
        if type(term) is not tuple or (size := len(term)) < cls._REQUIRED:
            raise TypeError(f"the term lacks the fields of `{cls.__name__}`")
        values = [*term[: cls._COUNT]]
        for position, decode, _, may_be_empty, empty in cls._PARTS:
            if position >= size:
                break
            value = values[position]
            values[position] = empty if may_be_empty and not value else decode(value)
        self = cls(*values)
        self.unknown_fields = term[cls._COUNT :]
        return self

    def to_term(self) -> Term:
        """Return the values of the fields, followed by the unknown ones.

        Trailing optional fields with their defaults are omitted. A value thus keeps its bytes when
        a field is appended, so reading a state does not change it, and a request keeps its digest.
        """
        values: list[Any] = [*map(self.__getattribute__, self._NAMES), *self.unknown_fields]
        for position, _, encode, _, _ in self._PARTS:
            value = values[position]
            values[position] = encode(value) if value else ()
        if not self.unknown_fields:
            for default in self._DEFAULTS:
                if values[-1] != default:
                    break
                del values[-1]
        return tuple(values)

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and all(
            getattr(self, name) == getattr(other, name) for name in self._NAMES
        )

    def __repr__(self) -> str:
        fields = ", ".join(f"{name}={getattr(self, name)!r}" for name in self._NAMES)
        return f"{type(self).__name__}({fields})"


def _codec_of(position: int, annotation: Any) -> _Codec | None:
    """Return the codec for a field with this type, or None if its value is primitive."""
    is_optional = isinstance(annotation, UnionType)
    part = getattr(annotation, "__args__", [annotation])[0]
    if hasattr(part, "from_term"):
        return _Codec(position, part.from_term, part.to_term, is_optional, None)
    if not hasattr(part, "_fields"):
        return None
    if isinstance(annotation, GenericAlias):
        return _Codec(position, partial(decode_parts, part), encode_parts, True, ())
    return _Codec(position, partial(decode_part, part), encode_part, is_optional, None)


def decode_part[P: NamedTuple](cls: type[P], term: Term) -> P:
    """Invert `encode_part`. Raises `TypeError` if a field without a default is missing."""
    count = len(cls._fields)
    if len(term) == count:
        return tuple.__new__(cls, term)
    part: P = _extended(cls)(*term[:count])
    vars(part)["unknown_fields"] = term[count:]
    return part


def encode_part(part: NamedTuple) -> Term:
    """Return the values of a part's fields, followed by the unknown ones."""
    return part + getattr(part, "unknown_fields", ())


def decode_parts[P: NamedTuple](cls: type[P], terms: Iterable[Term]) -> tuple[P, ...]:
    """Apply `decode_part` to a list, without a Python call for each item."""
    count = len(cls._fields)
    new = tuple.__new__
    return tuple([new(cls, t) if len(t) == count else decode_part(cls, t) for t in terms])


def encode_parts(parts: Iterable[NamedTuple]) -> tuple[Term, ...]:
    """Apply `encode_part` to a list, without a Python call for each item."""
    return tuple([part + getattr(part, "unknown_fields", ()) for part in parts])


@cache
def _extended(cls: Any) -> Any:
    """Return a subclass of a part's class whose instances can have `unknown_fields`."""

    def replace(part: Any, **changes: object) -> Any:
        changed = cls._replace(part, **changes)
        changed.unknown_fields = part.unknown_fields
        return changed

    return type(cls.__name__, (cls,), {"_replace": replace})
