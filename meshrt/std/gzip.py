"""`Gzip`: the compression of `Bytes.gzip` (RFC 1952), for at most 16 MiB."""

from meshrt.library.functions import mesh
from meshrt.std.bytes import decompress, gzip
from meshrt.values import Err, Ok, Variant

__mesh_preemptible__ = True

_MAX_SIZE = 16 << 20
"""The input of `Gzip.encode`, and the result of `Gzip.decode`.

Limit (library, bytes): The call returns an `Err`. `Bytes.gzip` and `Bytes.gunzip` accept more.
"""


@mesh("Gzip.encode", "(Bytes) -> Result<Bytes, String>", parks=True, reads=True)
def encode(data: bytes) -> Variant:
    """Compress the bytes like `Bytes.gzip`. Returns `Err` for more than 16 MiB.

    Example: let packed = Gzip.encode(Bytes.from_utf8("mesh"))?
    """
    if len(data) > _MAX_SIZE:
        return Err(f"gzip input has more than {_MAX_SIZE} bytes")
    return Ok(gzip(data))


@mesh("Gzip.decode", "(Bytes, Int) -> Result<Bytes, String>", parks=True, reads=True)
def decode(data: bytes, limit: int) -> Variant:
    """Decompress a gzip file like `Bytes.gunzip`, but accept no padding with zeros.

    Returns `Err` if the file is empty, truncated or followed by other data, or if it expands to
    more than `limit` bytes or 16 MiB.

    Example: Gzip.decode(Gzip.encode(Bytes.from_utf8("mesh"))?, 4)?.to_utf8()  # => Ok("mesh")
    """
    return decompress(data, min(limit, _MAX_SIZE), padding=b"")
