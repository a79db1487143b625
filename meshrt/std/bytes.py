"""`Bytes`: immutable binary data. A value is displayed with its length only: `Bytes(3)`."""

from binascii import Error, a2b_base64, b2a_base64, unhexlify
lazy from zlib import compressobj, decompressobj, error

from meshrt.library.functions import mesh, parks
from meshrt.system.decoding import decode_text
from meshrt.system.offload import OFFLOAD
from meshrt.values import NONE, Err, List, Ok, Panic, Some, Variant
from meshrt.values.collections.chunked import list_in_chunks
lazy from meshrt.values.structs.bytes_error import BytesError

type Data = str | bytes

__mesh_preemptible__ = True

# Larger inputs are processed in a thread. zlib compresses about 20 MB per second, and decompression
# expands its input by a factor of at most 1,000.
_INLINE_COMPRESS_LIMIT = 50_000
_INLINE_DECOMPRESS_LIMIT = 1000

INVALID_UTF8 = "invalid utf-8"
OUT_OF_BOUNDS = "byte index out of bounds"

_GZIP = 31
_INVALID_GZIP = "invalid gzip data"

_MAX_UNPACKED = 256 << 20
"""The result of `Bytes.gunzip`, unless its second argument sets another limit.

Limit (library, bytes): It returns an `Err`.

Without a limit, 16 MiB of input can expand to 16 GiB.
"""

_MAX_REPEATED = 256 << 20
"""The result of `Bytes.repeat`.

Limit (library, bytes): It returns an `Err`.
"""

# zlib copies the input that follows a gzip member. With large chunks, a file of many members would
# take quadratic time.
_INPUT_CHUNK = 1 << 14

# Maps the URL-safe Base64 alphabet to the standard one, and makes a mix of the two invalid.
_FROM_URL = str.maketrans("-_+/", "+/--")


def bytes_of(data: Data) -> bytes:
    """Return `data` as bytes, encoding a string as UTF-8."""
    return data if isinstance(data, bytes) else data.encode("utf-8", "surrogatepass")


def text_of(decoded: Variant) -> Variant:
    """Decode the bytes in an `Ok` as UTF-8. An `Err` is returned unchanged."""
    return to_string(decoded._0) if isinstance(decoded, Ok) else decoded


@mesh("Bytes.to_string", "(Bytes) -> Result<String, String>")
def to_string(data: bytes) -> Variant:
    """Decode the bytes as UTF-8, and drop a byte order mark at the start.

    Returns `Err` if they are not valid UTF-8.

    Example: Bytes.to_string(Bytes.from_list([195, 169]))  # => Ok("é")
    """
    try:
        return Ok(decode_text(data))
    except UnicodeDecodeError:
        return Err(INVALID_UTF8)


@mesh("Bytes.empty", "() -> Bytes")
def empty() -> bytes:
    """Return Bytes of length 0.

    Example: Bytes.empty().length()  # => 0
    """
    return b""


@mesh("Bytes.repeat", "(Int, Int) -> Result<Bytes, BytesError>")
def repeat(byte: int, count: int) -> Variant:
    """Return `count` copies of a byte.

    Returns `Err` unless `byte` is from 0 to 255, and `count` is from 0 to 268,435,456 (256 MiB).

    Example: Bytes.repeat(255, 3).map(Bytes.to_hex)  # => Ok("ffffff")
    """
    if not 0 <= byte < 256:
        return Err(BytesError(f"{byte} is not a byte (0 to 255)"))
    if not 0 <= count <= _MAX_REPEATED:
        return Err(BytesError(f"the count {count} is not from 0 to {_MAX_REPEATED}"))
    return Ok(byte.to_bytes() * count)


@mesh("Bytes.length", "(Bytes) -> Int")
def length(data: bytes) -> int:
    """Return the number of bytes.

    Example: String.to_bytes("é").length()  # => 2
    """
    return len(data)


@mesh("Bytes.at", "(Bytes, Int) -> Option<Int>")
def at(data: bytes, index: int) -> Variant:
    """Return the byte (0 to 255) at a zero-based index, or `None` if the index is out of bounds.

    Example: String.to_bytes("ab").at(1)  # => Some(98)
    """
    return Some(data[index]) if 0 <= index < len(data) else NONE


@mesh("Bytes.get", "(Bytes, Int) -> Result<Int, String>")
def get(data: bytes, index: int) -> Variant:
    """Return a byte like `Bytes.at`, but `Err` if the index is out of bounds.

    Example: Bytes.get(Bytes.empty(), 0)  # => Err("byte index out of bounds")
    """
    return Ok(data[index]) if 0 <= index < len(data) else Err(OUT_OF_BOUNDS)


@mesh("Bytes.slice", "(Bytes, Int, Int) -> Bytes")
def slice_bytes(data: bytes, start: int, stop: int) -> bytes:
    """Return the bytes from `start` up to, but not including, `stop`.

    Both indexes are clamped to the bounds of the data.

    Example: String.to_bytes("abcd").slice(1, 3).to_string()  # => Ok("bc")
    """
    return data[max(start, 0) : max(stop, 0)]


@mesh("Bytes.concat", "(Bytes, Bytes) -> Bytes")
def concat(data: bytes, other: bytes) -> bytes:
    """Return `data` followed by `other`.

    Cost: O(n), the size of both. A loop that only appends to its Bytes copies them once in all.

    Example: Bytes.from_list([1]).concat(Bytes.from_list([2])).to_list()  # => [1, 2]
    """
    return data + other


@mesh("Bytes.to_list", "(Bytes) -> List<Int>")
def to_list(data: bytes) -> List:
    """Return the bytes as a list of Ints from 0 to 255.

    Example: String.to_bytes("ab").to_list()  # => [97, 98]
    """
    return List.adopt(list_in_chunks(data, len(data)))


@mesh("Bytes.from_list", "(List<Int>) -> Bytes")
def from_list(numbers: List) -> bytes:
    """Create Bytes from a list of Ints. Panics if a number is outside the range 0 to 255.

    Example: Bytes.from_list([104, 105]).to_string()  # => Ok("hi")
    """
    try:
        return bytes(numbers.to_python())
    except ValueError:
        wrong = next(number for number in numbers if not 0 <= number < 256)
        raise Panic(f"Bytes.from_list: {wrong} is not a byte (0 to 255)") from None


@mesh("Bytes.from_base64", "(String) -> Result<Bytes, String>")
def from_base64(text: str) -> Variant:
    """Decode standard or URL-safe Base64, with or without padding.

    Returns `Err` for any input that an encoder would not produce, including input with whitespace.

    Example: Bytes.from_base64("/wA=")?.to_list()  # => [255, 0]
    """
    if not text.isascii():
        return Err("invalid base64")
    digits = text
    if text.endswith("=") and len(text) % 4 == 0:
        digits = text[:-2] if text.endswith("==") else text[:-1]
    if "-" in digits or "_" in digits:
        digits = digits.translate(_FROM_URL)
    padded = digits + "=" * (-len(digits) % 4)
    try:
        data = a2b_base64(padded)
        # Python's decoder skips unknown characters. Re-encoding detects that, and also unused bits
        # that are not zero.
        if "=" not in digits and b2a_base64(data, newline=False) == padded.encode("ascii"):
            return Ok(data)
    except Error, ValueError:
        pass
    return Err("invalid base64")


@mesh("Bytes.from_hex", "(String) -> Result<Bytes, String>")
def from_hex(digits: str) -> Variant:
    """Decode hexadecimal digits in upper or lower case. Returns `Err` if the input is invalid.

    Example: Bytes.from_hex("FF00")?.to_list()  # => [255, 0]
    """
    try:
        return Ok(unhexlify(digits))
    except Error, ValueError:
        return Err("invalid hex")


@mesh("Bytes.gzip", "(Bytes) -> Bytes", parks=True, reads=True)
def gzip(data: bytes) -> bytes:
    """Compress the bytes in gzip format (RFC 1952).

    Example: File.write_bytes("notes.txt.gz", Bytes.gzip(File.read_bytes("notes.txt")?))?
    """
    packed: bytes = _pack(data) if len(data) < _INLINE_COMPRESS_LIMIT else OFFLOAD.call(_pack, data)
    return packed


def _pack(data: bytes) -> bytes:
    packer = compressobj(wbits=_GZIP)
    return packer.compress(data) + packer.flush()


@mesh("Bytes.gunzip", "(Bytes) -> Result<Bytes, String>", parks=True, reads=True)
def gunzip(data: bytes) -> Variant:
    """Decompress a gzip file. Return `Err` if it is invalid or expands to more than 256 MiB.

    Example: Bytes.gunzip(Bytes.gzip(String.to_bytes("mesh")))?.to_string()  # => Ok("mesh")
    """
    return gunzip_at_most(data, _MAX_UNPACKED)


@mesh("Bytes.gunzip/2", "(Bytes, Int) -> Result<Bytes, String>", parks=True, reads=True)
def gunzip_at_most(data: bytes, limit: int) -> Variant:
    """Decompress a gzip file.

    Return `Err` if it is invalid or expands to more than `limit` bytes.

    Example: Bytes.gunzip(Bytes.gzip(String.to_bytes("mesh")), 3)
             # => Err("gzip data expands to more than 3 bytes")
    """
    # Tape archives are padded with zeros after a member.
    return decompress(data, limit, padding=b"\0")


@parks
def decompress(data: bytes, limit: int, padding: bytes) -> Variant:
    """Return the `Result` of decompressing all members of a gzip file, up to `limit` bytes.

    `padding` has the bytes that are skipped after a member.
    """
    if len(data) < _INLINE_DECOMPRESS_LIMIT:
        return _unpack(data, limit, padding)
    result: Variant = OFFLOAD.call(_unpack, data, limit, padding)
    return result


def _unpack(data: bytes, limit: int, padding: bytes) -> Variant:
    pieces: list[bytes] = []
    size = 0
    unpacker = decompressobj(_GZIP)
    for at in range(0, len(data), _INPUT_CHUNK):
        rest = data[at : at + _INPUT_CHUNK]
        while rest := rest.lstrip(padding) if unpacker.eof else rest:
            if unpacker.eof:
                unpacker = decompressobj(_GZIP)
            try:
                pieces.append(unpacker.decompress(rest))
            except error:
                return Err(_INVALID_GZIP)
            size += len(pieces[-1])
            if size > limit:
                return Err(f"gzip data expands to more than {limit} bytes")
            rest = unpacker.unused_data
    return Ok(b"".join(pieces)) if unpacker.eof else Err(_INVALID_GZIP)
