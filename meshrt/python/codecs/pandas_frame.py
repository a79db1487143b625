"""The codec of `pandas.DataFrame`: an Arrow IPC stream with pandas' metadata."""

from __future__ import annotations

from typing import Any

import pandas as pd

# pandas registers its Arrow types for periods and intervals only when it first encodes one.
import pandas.core.arrays.arrow.extension_types
import pyarrow as pa

from meshrt.python.codecs import arrow_table
from meshrt.python.codecs.checks import check_class, check_time_units

# pyarrow does not record the frequency of a time index.
_FREQUENCY = b"mesh.frequency"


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
        except (AssertionError, TypeError, ValueError, pa.ArrowException):
            raise ValueError(
                f"Arrow cannot keep the column {label!r} of the dtype {column.dtype} exactly. "
                "Convert it, for example with `convert_dtypes()` or `astype(str)`"
            ) from None
    raise ValueError(f"Arrow cannot keep the frame's labels exactly: {reason}")


def _encode_exactly(frame: Any) -> bytes:
    table = pa.Table.from_pandas(frame, nthreads=1)
    if frequency := getattr(frame.index, "freqstr", None):
        table = table.replace_schema_metadata(table.schema.metadata | {_FREQUENCY: frequency})
    data = arrow_table.encode(table)
    copy = decode(data)
    pd.testing.assert_frame_equal(frame.iloc[:0], copy.iloc[:0])
    if _objects(frame) != _objects(copy) or not frame.equals(copy):
        raise ValueError("its index or its `attrs` would change")
    return data


def decode(data: bytes) -> Any:
    """Return a new frame, which has a copy of the columns that pandas keeps in NumPy arrays."""
    table = arrow_table.decode(data)
    metadata = table.schema.pandas_metadata or {}
    check_time_units(metadata)
    frame = table.to_pandas(use_threads=False)
    for at, column in enumerate(metadata.get("columns", ())[: frame.shape[1]]):
        if column["pandas_type"] == "categorical":
            # Its codes would be a read-only view of `data`.
            frame.isetitem(at, frame.iloc[:, at].copy())
        elif (column["pandas_type"], column["numpy_type"]) == ("unicode", "object"):
            # pandas 3 would infer the dtype `str`.
            frame.isetitem(at, pd.Series(table[at].to_numpy(), frame.index, dtype=object))
    if frequency := (table.schema.metadata or {}).get(_FREQUENCY):
        return frame.set_axis(type(frame.index)(frame.index, freq=frequency.decode()))
    return frame


def _objects(frame: Any) -> str:
    """Return the text of a frame's Python objects, in which a list differs from an array."""
    levels = map(frame.index.get_level_values, range(frame.index.nlevels))
    columns = [*levels, *(column for _name, column in frame.items())]
    return repr([frame.attrs, *(list(column) for column in columns if column.dtype == object)])
