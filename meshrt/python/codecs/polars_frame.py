"""The codec of `polars.DataFrame`: an Arrow IPC stream."""

import polars as pl

from meshrt.python.codecs.checks import check_class, check_stream


def encode(frame: pl.DataFrame) -> bytes:
    """Return the stream of a frame."""
    check_class(frame, pl.DataFrame)
    if pl.Object in frame.dtypes:
        raise ValueError("a column of the type `Object` holds Python objects")
    # With string views, a slice of a nested column would carry the strings of the whole frame.
    data = frame.write_ipc_stream(None, compat_level=pl.CompatLevel.oldest()).getvalue()
    check_stream(data)
    return data


def decode(data: bytes) -> pl.DataFrame:
    """Return a new frame."""
    check_stream(data)
    try:
        return pl.read_ipc_stream(data)
    except pl.exceptions.PanicException as panic:
        # This class does not derive from `Exception`.
        raise ValueError(f"polars cannot read the Arrow stream: {panic}") from None
