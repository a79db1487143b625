"""The codec of `pandas.DataFrame`: an Arrow IPC stream with pandas' metadata."""

from __future__ import annotations

from typing import Any

import pandas as pd
import pyarrow as pa

from meshrt.python.codecs import arrow_table
from meshrt.python.codecs.checks import check_class, check_time_units

# pyarrow does not record the frequency of a time index.
_FREQUENCY = b"mesh.frequency"


def encode(frame: Any) -> bytes:
    """Return the stream of a frame. Arrow changes some frames, so this decodes the result once."""
    check_class(frame, pd.DataFrame)
    table = pa.Table.from_pandas(frame, nthreads=1)
    if frequency := getattr(frame.index, "freqstr", None):
        table = table.replace_schema_metadata(table.schema.metadata | {_FREQUENCY: frequency})
    data = arrow_table.encode(table)
    try:
        copy = decode(data)
        pd.testing.assert_frame_equal(frame.iloc[:0], copy.iloc[:0])
    except (AssertionError, TypeError) as failure:
        reason = " ".join(str(failure).split())
        raise ValueError(f"Arrow cannot restore the frame's labels or dtypes: {reason}") from None
    if _objects(frame) != _objects(copy) or not frame.equals(copy):
        raise ValueError("Arrow would change the frame's `attrs` or values, such as its lists")
    return data


def decode(data: bytes) -> Any:
    """Return a new frame, which has a copy of the columns that pandas keeps in NumPy arrays."""
    table = arrow_table.decode(data)
    check_time_units(table.schema.pandas_metadata)
    frame = table.to_pandas(use_threads=False)
    if frequency := (table.schema.metadata or {}).get(_FREQUENCY):
        return frame.set_axis(type(frame.index)(frame.index, freq=frequency.decode()))
    return frame


def _objects(frame: Any) -> str:
    """Return the text of a frame's Python objects, in which a list differs from an array."""
    levels = map(frame.index.get_level_values, range(frame.index.nlevels))
    columns = [*levels, *(column for _name, column in frame.items())]
    return repr([frame.attrs, *(list(column) for column in columns if column.dtype == object)])
