"""The codec of `pandas.DataFrame`: an Arrow IPC stream with pandas' metadata."""

import json
import math
import re
from typing import Any

import pandas as pd

# pandas registers its Arrow types for periods and intervals only when it first encodes one.
import pandas.core.arrays.arrow.extension_types
import pyarrow as pa

from meshrt.python.codecs import arrow_table
from meshrt.python.codecs.checks import check_class, check_time_units

# pyarrow does not record the frequency of a time index.
_FREQUENCY = b"mesh.frequency"
# Nor does it record which object marks a missing value in a column of Python scalars.
_MARKERS = b"mesh.markers"
_MISSING = {repr(marker): marker for marker in (None, math.nan, pd.NaT, pd.NA)}

# The bytes of an entry in a dict. pandas makes a Python object of each nested value.
_MEMBER_SIZE = 40
_CODES = ("int8", "int16", "int32", "int64")
_LABEL_TYPE = re.compile(r"(?!bytes|string_)[A-Za-z_-]{3,}(\d\d?|128)?(\[[^]]*\])?")


def encode(frame: Any) -> bytes:
    """Return the stream of a frame. Arrow changes some frames, so this decodes the result once."""
    check_class(frame, pd.DataFrame)
    try:
        return _encode_exactly(frame)
    except (AssertionError, TypeError, ValueError, pa.ArrowException) as failure:
        reason = " ".join(str(failure).split())
    for label, column in frame.items():
        try:
            _encode_exactly(pd.DataFrame({"column": column.array}, dtype=column.dtype))
        except AssertionError, TypeError, ValueError, pa.ArrowException:
            raise ValueError(
                f"Arrow cannot keep the column {label!r} of the dtype {column.dtype} exactly. "
                "Convert it, for example with `convert_dtypes()` or `astype(str)`"
            ) from None
    raise ValueError(f"Arrow cannot keep the frame's labels exactly: {reason}")


def _encode_exactly(frame: Any) -> bytes:
    # `decode` accepts only one level without a column.
    ranges = sum(isinstance(level, pd.RangeIndex) for level in _levels(frame))
    table = pa.Table.from_pandas(frame, preserve_index=True if ranges > 1 else None, nthreads=1)
    markers = [
        (at, repr(next(iter(column[column.isna()]), None)))
        for at, (_label, column) in enumerate(frame.items())
        if column.dtype == object and not pa.types.is_nested(table[at].type)
    ]
    if markers:
        table = _with_metadata(table, _MARKERS, json.dumps(markers))
    if frequency := getattr(frame.index, "freqstr", None):
        table = _with_metadata(table, _FREQUENCY, frequency)
    data = arrow_table.encode(table)
    copy = decode(data)
    pd.testing.assert_frame_equal(frame.iloc[:0], copy.iloc[:0])
    # `MultiIndex.equals` distinguishes two representations of the same missing label.
    is_equal = all(a.equals(b) for a, b in zip(_levels(frame), _levels(copy), strict=True))
    is_equal = is_equal and frame.equals(copy.set_axis(frame.index))
    if not is_equal or _objects(frame) != _objects(copy):
        raise ValueError("its index or its `attrs` would change")
    return data


def _with_metadata(table: Any, key: bytes, text: str) -> Any:
    return table.replace_schema_metadata(table.schema.metadata | {key: text})


def decode(data: bytes) -> Any:
    """Return a new frame, which has a copy of the columns that pandas keeps in NumPy arrays."""
    table = arrow_table.decode(data, _MEMBER_SIZE)
    metadata = table.schema.metadata or {}
    markers = dict(json.loads(metadata.get(_MARKERS, "[]")))
    check_time_units(table.schema.pandas_metadata)
    if not _is_plain(table, markers):
        raise ValueError("the metadata of the pandas frame does not match its columns")
    frame = table.to_pandas(use_threads=False)
    for at, dtype in enumerate(frame.dtypes):
        if isinstance(dtype, pd.CategoricalDtype):
            # Its codes would be a read-only view of `data`.
            frame.isetitem(at, frame.iloc[:, at].copy())
    for at, name in markers.items():
        marker = _MISSING.get(name)
        values = [marker if value is None else value for value in table[at].to_pylist()]
        frame.isetitem(at, pd.Series(values, frame.index, dtype=object))
    if frequency := metadata.get(_FREQUENCY):
        return frame.set_axis(type(frame.index)(frame.index, freq=frequency.decode()))
    return frame


def _is_plain(table: Any, markers: dict[int, str]) -> bool:
    """Return whether a table's metadata converts each column once, and adds no bytes to it."""
    described = table.schema.pandas_metadata or {}
    columns = described.get("columns", [])
    if described and [column["field_name"] for column in columns] != table.column_names:
        return False
    # A range has no bytes in the stream, but each level of a `MultiIndex` takes memory.
    levels = described.get("index_columns", [])
    names = [level for level in levels if isinstance(level, str)]
    if len(levels) > len(names) + 1 or len({*names}) < len(names):
        return False
    # Any other dtype than that of the codes would copy a category into each row.
    for at, field in enumerate(table.schema):
        is_converted = at in markers or (columns and columns[at]["numpy_type"] not in _CODES)
        if is_converted and pa.types.is_dictionary(getattr(field.type, "storage_type", field.type)):
            return False
    # Negative positions and equal names would get around the previous check.
    is_unique = min(markers, default=0) >= 0 and len({*table.column_names}) == table.num_columns
    return is_unique and all(map(_has_plain_labels, described.get("column_indexes", [])))


def _has_plain_labels(level: dict[str, Any]) -> bool:
    """Return False for a dtype such as `S1000000`, and for `Decimal("1e1000000")` as an integer."""
    kind, dtype = level["pandas_type"], level["numpy_type"]
    if kind in ("bytes", "decimal"):
        return bool(dtype == "object")
    return all(_LABEL_TYPE.fullmatch(name) for name in (kind, dtype))


def _levels(frame: Any) -> list[Any]:
    return [*map(frame.index.get_level_values, range(frame.index.nlevels))]


def _objects(frame: Any) -> str:
    """Return the text of a frame's Python objects, in which a list differs from an array."""
    columns = [*_levels(frame), *(column for _name, column in frame.items())]
    return repr([frame.attrs, *(list(column) for column in columns if column.dtype == object)])
