"""`Crypto`: digests, message authentication and random identifiers. What is digested is Bytes or a
String, which stands for its UTF-8 bytes; results are lower-case hexadecimal digits."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.std.bytes import bytes_of

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.std.bytes import Data

__mesh_preemptible__ = True


@mesh("Crypto.sha256", "(D) -> String where D: Data")
def sha256(data: Data) -> str:
    """The SHA-256 digest, 64 digits.

    Example: Crypto.sha256("mesh").slice(0, 8) == "d30ca7a7"
    """
    from hashlib import sha256 as digest

    return digest(bytes_of(data)).hexdigest()


@mesh("Crypto.sha512", "(D) -> String where D: Data")
def sha512(data: Data) -> str:
    """The SHA-512 digest, 128 digits.

    Example: Crypto.sha512("mesh").length() == 128
    """
    from hashlib import sha512 as digest

    return digest(bytes_of(data)).hexdigest()


@mesh("Crypto.hmac_sha256", "(K, M) -> String where K: Data, M: Data")
def hmac_sha256(key: Data, message: Data) -> str:
    """The authentication code of a message under a key (RFC 2104), with SHA-256.

    Example: Crypto.hmac_sha256("k", "mesh").slice(0, 8) == "7ecb67d3"
    """
    from hmac import digest

    return digest(bytes_of(key), bytes_of(message), "sha256").hex()


@mesh("Crypto.hmac_sha512", "(K, M) -> String where K: Data, M: Data")
def hmac_sha512(key: Data, message: Data) -> str:
    """The authentication code of a message under a key (RFC 2104), with SHA-512.

    Example: Crypto.hmac_sha512("k", "mesh").length() == 128
    """
    from hmac import digest

    return digest(bytes_of(key), bytes_of(message), "sha512").hex()


@mesh("Crypto.secure_compare", "(A, B) -> Bool where A: Data, B: Data")
def secure_compare(a: Data, b: Data) -> bool:
    """Whether the bytes of two texts or Bytes are equal, in a time that does not depend on where
    they differ.

    Example: Crypto.secure_compare("secret", "secret") == true
    """
    from hmac import compare_digest

    return compare_digest(bytes_of(a), bytes_of(b))


@mesh("Crypto.uuid4", "() -> String")
def uuid4() -> str:
    """A random identifier (RFC 9562, version 4) of 36 characters.

    Example: Crypto.uuid4().length() == 36
    """
    from os import urandom

    number = bytearray(urandom(16))
    number[6] = number[6] & 0x0F | 0x40
    number[8] = number[8] & 0x3F | 0x80
    digits = number.hex()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"


@mesh("Crypto.random_hex", "(Int) -> String")
def random_hex(count: int) -> str:
    """So many random bytes, as twice as many digits: for tokens and keys.

    Example: Crypto.random_hex(16).length() == 32
    """
    from os import urandom

    return urandom(max(count, 0)).hex()
