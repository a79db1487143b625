"""The codec of `numpy.ndarray`: version 1.0 of NPY, which `numpy.save` also writes."""

from ast import literal_eval
from io import BytesIO
from math import prod
from typing import Any

import numpy as np
from numpy.lib import format as npy

from meshrt.python.codecs.checks import check_class, check_time_units


def encode(array: np.ndarray[Any, Any]) -> bytes:
    """Return the NPY data of an array. The items of a contiguous array are copied once."""
    check_class(array, np.ndarray)
    _check_dtype(array.dtype)
    header = BytesIO()
    npy.write_array_header_1_0(header, npy.header_data_from_array_1_0(array))
    data = b"".join([header.getvalue(), array.ravel("A").view(np.uint8).data])
    if decode(data).dtype != array.dtype:
        raise ValueError(f"NPY cannot describe the dtype {array.dtype}")
    return data


def decode(data: bytes) -> np.ndarray[Any, Any]:
    """Return a read-only array that shares the memory of `data`."""
    file = BytesIO(data)
    if npy.read_magic(file) != (1, 0):
        raise ValueError("the data does not have version 1.0 of NPY")
    header = data[10 : 10 + int.from_bytes(data[8:10], "little")].decode("latin-1")
    if len(header) > 10_000:
        raise ValueError("the NPY header has more than 10,000 bytes")
    check_time_units(literal_eval(header))
    shape, is_fortran, dtype = npy.read_array_header_1_0(file)
    _check_dtype(dtype)
    if prod(shape) * dtype.itemsize != len(data) - file.tell():
        raise ValueError("the size of the NPY data does not match its header")
    return np.ndarray(shape, dtype, data, file.tell(), order="F" if is_fortran else "C")


def _check_dtype(dtype: np.dtype[Any]) -> None:
    # The items of an object array are pointers. Items without bytes would allow any shape.
    if dtype.hasobject or dtype.metadata or not dtype.itemsize:
        raise ValueError(f"the dtype `{dtype}` is not plain data. Convert the array with `astype`")
