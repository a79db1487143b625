"""The built-in codecs of `:data` types.

Like a user's codec, each has `encode(value)` and `decode(data)`. `encode` raises an exception if
`decode` would return another value. `decode` treats its input as hostile. A codec is imported on
first use, so its library is not a dependency of Mesh.

    checks         the validation that the codecs share
    expansion      the limit for the expanded size of an Arrow stream
    flatbuffers    the reader of Arrow's metadata
    numpy_array    `numpy.ndarray` as NPY
    arrow_table    `pyarrow.Table` as an Arrow IPC stream
    pandas_frame   `pandas.DataFrame`, through `arrow_table`
    polars_frame   `polars.DataFrame` as an Arrow IPC stream, without pyarrow
"""
