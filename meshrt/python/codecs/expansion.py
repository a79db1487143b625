"""The expanded size of an Arrow stream: its size with a copy in place of each reference.

Views, dictionaries, runs and the names in a schema can refer to the same bytes many times, and a
column of nulls has no bytes at all. The time and memory for validating and converting a stream grow
with its expanded size. This module computes an upper bound of it, without an Arrow library.

The numbers of types and fields are those of `Schema.fbs` and `Message.fbs` in the Arrow format.
"""

from collections.abc import Iterator
from operator import sub
from typing import Final, NamedTuple

from meshrt.python.codecs.flatbuffers import follow, read, scalar, subtable, vector

_MAX_FACTOR: Final = 64
"""The memory to which a table or a data frame of a `:data` type expands when it is decoded, apart
from the first 64 MiB.

Limit (python, times its encoded size): The Python call fails. Split the table. A repeated value
counts each time, except in a column of text categories and, outside pandas, in lists of them.
"""

_MAX_DEPTH: Final = 64
"""The nesting of a column's type in a table or a data frame of a `:data` type.

Limit (python, levels): The Python call that receives the value fails.
"""

# The bytes by which any stream may expand.
_FREE_BYTES: Final = 64 << 20

# The bytes that each value counts besides its buffers, and each field or item of metadata.
_VALUE_SIZE: Final = 4
_FIELD_SIZE: Final = 512

_NULL, _TIMESTAMP, _STRUCT, _UNION, _FIXED_BINARY, _FIXED_LIST, _RUNS = 1, 10, 13, 14, 15, 16, 22
_STRINGS: Final = (5, 20, 24)
_VIEWS: Final = (23, 24)
# The types with offsets into bytes, and the list views, each with the format of its integers.
_BYTES: Final = {4: "I", 5: "I", 19: "Q", 20: "Q"}
_LIST_VIEWS: Final = {25: "I", 26: "Q"}
_LISTS: Final = (12, 17, 21, _FIXED_LIST, *_LIST_VIEWS)
_LAST_TYPE: Final = 26

# The number of buffers, for the types that do not have two.
_BUFFERS: Final = {_NULL: 0, _RUNS: 0, _STRUCT: 1, _UNION: 1, _FIXED_LIST: 1} | dict.fromkeys(
    [*_BYTES, *_LIST_VIEWS], 3
)


class _Field(NamedTuple):
    """A field of a schema.

    Attributes:
        parameter: The width of a fixed-size binary, or 1 for a dense union. Otherwise 0.
        dictionary: The id of its dictionary, or None.
    """

    type: int
    parameter: int
    dictionary: int | None
    children: list[_Field]


class _Size(NamedTuple):
    """The expanded bytes of an array, and of its largest value."""

    total: int
    largest: int


class _Batch(NamedTuple):
    """The parts of a record batch that are left, in the order of the fields."""

    lengths: Iterator[int]
    buffers: Iterator[memoryview]
    variadic_counts: Iterator[int]


class Expansion:
    """The expanded size of the messages of a stream so far. Each method raises ValueError.

    Args:
        size: The bytes of the stream.
        member_size: The bytes for each member of a list or struct that becomes a Python object.
    """

    def __init__(self, size: int, member_size: int) -> None:
        self._limit = _MAX_FACTOR * size + _FREE_BYTES
        self._member_size = member_size
        self._total = self._schema_size = 0
        self._fields: list[_Field] = []
        self._encoded: dict[int, _Field] = {}
        self._dictionaries: dict[int, _Size] = {}

    def _add(self, size: int) -> None:
        self._total += size
        if self._total > self._limit:
            raise ValueError(
                f"the Arrow stream expands to more than {_MAX_FACTOR} times its size, because it "
                "repeats values or has values without bytes. Split it, or use plain column types"
            )

    def add_metadata(self, metadata: bytes, table: int, number: int) -> None:
        """Count the keys and values in the field `number` of a table."""
        for at in vector(metadata, table, number, 4):
            pair = follow(metadata, at)
            self._add(_FIELD_SIZE + sum(len(vector(metadata, pair, part, 1)) for part in (0, 1)))

    def add_schema(self, metadata: bytes, schema: int) -> None:
        """Count a schema, and keep its fields."""
        self.add_metadata(metadata, schema, 2)
        self._fields = [self._field(metadata, at, 1) for at in vector(metadata, schema, 1, 4)]
        self._schema_size = self._total

    def _field(self, metadata: bytes, at: int, depth: int) -> _Field:
        # polars reads a schema by unbounded recursion.
        if depth > _MAX_DEPTH:
            raise ValueError("the schema of the Arrow stream is nested too deeply")
        table = follow(metadata, at)
        type_ = scalar(metadata, table, 2, "B")
        options = subtable(metadata, table, 3)
        time_zone = vector(metadata, options, 1, 1) if type_ == _TIMESTAMP else ()
        self._add(_FIELD_SIZE + len(vector(metadata, table, 0, 1)) + len(time_zone))
        self.add_metadata(metadata, table, 6)
        form = {_FIXED_BINARY: "<I", _UNION: "<H"}.get(type_)
        encoding = subtable(metadata, table, 4)
        field = _Field(
            type_,
            scalar(metadata, options, 0, form) if form else 0,
            scalar(metadata, encoding, 0, "<q") if encoding else None,
            [self._field(metadata, child, depth + 1) for child in vector(metadata, table, 5, 4)],
        )
        # A reader might otherwise assign the buffers to other fields than this class does.
        expected = 2 if type_ == _RUNS else int(type_ in _LISTS)
        is_valid = type_ in (_STRUCT, _UNION) or len(field.children) == expected
        if not (is_valid and _NULL <= type_ <= _LAST_TYPE):
            raise ValueError("the Arrow stream has an unknown type")
        if field.dictionary is not None:
            if field.children or field.dictionary in self._encoded:
                raise ValueError("a dictionary of the Arrow stream is nested or shared")
            self._encoded[field.dictionary] = field._replace(dictionary=None)
        return field

    def add_dictionary(self, metadata: bytes, header: int, body: memoryview) -> None:
        """Count a dictionary batch."""
        id_ = scalar(metadata, header, 0, "<q")
        if id_ not in self._encoded:
            raise ValueError("a dictionary of the Arrow stream belongs to no field")
        batch = _batch(metadata, subtable(metadata, header, 1), body)
        size = self._measure(self._encoded[id_], batch, is_referenced=True)
        self._add(size.total)
        if scalar(metadata, header, 2, "B") and (old := self._dictionaries.get(id_)):
            # This is a delta, which extends the dictionary.
            size = _Size(old.total + size.total, max(old.largest, size.largest))
        self._dictionaries[id_] = size

    def add_batch(self, metadata: bytes, header: int, body: memoryview) -> None:
        """Count a record batch."""
        batch = _batch(metadata, header, body)
        columns = sum(self._measure(field, batch, is_column=True).total for field in self._fields)
        rows = scalar(metadata, header, 0, "<Q")
        self._add(self._schema_size + max(columns, _VALUE_SIZE * rows))

    def _measure(
        self, field: _Field, batch: _Batch, *, is_column: bool = False, is_referenced: bool = False
    ) -> _Size:
        """Return the size of the next array. `largest` is a close bound only if `is_referenced`."""
        type_ = field.type
        count = _BUFFERS.get(type_, 2) + (type_ == _UNION and field.parameter > 0)
        if field.dictionary is not None:
            count = 2
        elif type_ in _VIEWS:
            count += next(batch.variadic_counts, 0)
        try:
            length = next(batch.lengths)
            buffers = [next(batch.buffers) for _ in range(count)]
        except StopIteration:
            raise ValueError("a batch of the Arrow stream does not match its schema") from None
        is_nested = type_ in (_STRUCT, _UNION, _RUNS, *_LISTS)
        # An empty Python list or dict is as large as four members.
        each = _VALUE_SIZE + is_nested * self._member_size * (4 + len(field.children))
        total = length * each + sum(map(len, buffers))
        if field.dictionary is not None:
            values = self._dictionaries.get(field.dictionary, _Size(0, field.parameter))
            # The readers keep a column of categories encoded, but check them for each batch.
            copies = 0 if is_column and type_ in _STRINGS else length
            return _Size(total + values.total + copies * values.largest, each + values.largest)
        if type_ in _VIEWS:
            sizes = _integers(buffers[1], "I", 4 * length)[::4]
            return _Size(total + sum(sizes), each + max(sizes, default=0))
        if type_ in _BYTES and is_referenced:
            offsets = _integers(buffers[1], _BYTES[type_], length + 1)
            return _Size(total, each + max([0, *map(sub, offsets[1:], offsets, strict=False)]))
        if not is_nested:
            # No other value of a fixed size has more than 32 bytes.
            width = min(len(buffers[1]) // length, 32) if buffers and length else 32
            return _Size(total, each + (total if type_ in _BYTES else field.parameter or width))
        refers = type_ in (_RUNS, *_LIST_VIEWS) or (type_ == _UNION and field.parameter > 0)
        # Categories in a list stay encoded too, unless they become Python objects.
        is_column = is_column and type_ in _LISTS and not (refers or self._member_size)
        children = [
            self._measure(child, batch, is_column=is_column, is_referenced=is_referenced or refers)
            for child in field.children
        ]
        total += sum(child.total for child in children)
        # The first child of runs holds their ends, which are not copied.
        row = sum(child.largest for child in (children[1:] if type_ == _RUNS else children))
        if type_ in _LIST_VIEWS:
            total += row * sum(_integers(buffers[2], _LIST_VIEWS[type_], length))
        elif refers:
            total += row * length
        return _Size(total, total if type_ in _LISTS else each + row)


def _batch(metadata: bytes, batch: int, body: memoryview) -> _Batch:
    """Return the parts of a record batch. Raises ValueError unless they are plain and disjoint."""
    if subtable(metadata, batch, 3):
        raise ValueError("the Arrow stream is compressed")
    spans = [
        (read(metadata, "<Q", at), read(metadata, "<Q", at + 8))
        for at in vector(metadata, batch, 2, 16)
    ]
    if sum(size for _, size in spans) > len(body):
        raise ValueError("the buffers of the Arrow stream exceed their message")
    return _Batch(
        (read(metadata, "<Q", at) for at in vector(metadata, batch, 1, 16)),
        (body[start : start + size] for start, size in spans),
        (read(metadata, "<Q", at) for at in vector(metadata, batch, 4, 8)),
    )


def _integers(buffer: memoryview, form: str, count: int) -> memoryview:
    """Return at most `count` unsigned integers from the start of a buffer."""
    whole = buffer[: len(buffer) - len(buffer) % (4 if form == "I" else 8)]
    return (whole.cast("I") if form == "I" else whole.cast("Q"))[:count]
