"""The codec of `pyarrow.Table`: an Arrow IPC stream."""

from itertools import pairwise
from typing import Any

import pyarrow as pa

from meshrt.python.codecs.checks import check_stream


def encode(table: Any) -> bytes:
    """Return the stream of a table, with its schema and its metadata."""
    try:
        return _encode_batches(table)
    except ValueError:
        # A shared dictionary counts for each batch. Merging would change dictionaries that differ.
        columns = [column.chunks for column in table.columns if pa.types.is_dictionary(column.type)]
        pairs = [pair for chunks in columns for pair in pairwise(chunks)]
        if not (columns and all(a.dictionary.equals(b.dictionary) for a, b in pairs)):
            raise
    return _encode_batches(table.combine_chunks())


def _encode_batches(table: Any) -> bytes:
    sink = pa.BufferOutputStream()
    with pa.ipc.new_stream(sink, table.schema) as writer:
        if table.num_rows:
            writer.write_table(table)
        else:
            # `write_table` would write no batch, and so lose the dictionaries of the columns.
            columns = [column.combine_chunks() for column in table.columns]
            writer.write_batch(pa.RecordBatch.from_arrays(columns, schema=table.schema))
    data = bytes(sink.getvalue())
    check_stream(data)
    return data


def decode(data: bytes, member_size: int = 0) -> Any:
    """Return a table that shares the memory of `data`. `member_size` is as for `check_stream`."""
    check_stream(data, member_size)
    table = pa.ipc.open_stream(data).read_all()
    # The reader does not check offsets and indices, so a later access could crash the OS process.
    table.validate(full=True)
    return table
