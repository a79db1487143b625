"""`Crypto`: digests, message authentication, password hashing and random identifiers.

An input is Bytes or a String, which is encoded as UTF-8. Digests are lower-case hexadecimal.
"""

lazy import hashlib
lazy import hmac
lazy import re
lazy from os import urandom

lazy from cryptography.hazmat.primitives.kdf.argon2 import Argon2id

from meshrt.library.functions import mesh
from meshrt.std.base64 import encode as encode_base64
from meshrt.std.bytes import bytes_of, from_base64
from meshrt.system.offload import OFFLOAD
from meshrt.values import Ok, Panic
lazy from meshrt.std.bytes import Data

__mesh_preemptible__ = True

# The memory and the passes of the second recommendation in RFC 9106, section 4.
_MEMORY_KIB = 64 << 10
_PASSES = 3

_MAX_MEMORY_KIB = 256 << 10
"""The memory (`m=`) of a hash that `Crypto.verify_password` checks.

Limit (library, KiB): The call panics.

A hash specifies the cost of its own verification, and may come from an attacker.
"""

_MAX_PASSES = 16
"""The passes (`t=`) of a hash that `Crypto.verify_password` checks.

Limit (library, passes): The call panics.
"""

_MAX_LANES = 16
"""The parallelism (`p=`) of a hash that `Crypto.verify_password` checks.

Limit (library, lanes): The call panics.
"""

# The salt has 8 to 64 bytes and the digest 16 to 64. A shorter digest could match by chance.
_PHC = (
    r"\$argon2id\$v=19\$m=([1-9][0-9]{0,9}),t=([1-9][0-9]{0,9}),p=([1-9][0-9]{0,9})"
    r"\$([A-Za-z0-9+/]{11,86})\$([A-Za-z0-9+/]{22,86})"
)
_NOT_A_HASH = "Crypto.verify_password: the second argument is not a valid Argon2id hash"


@mesh("Crypto.sha256", "(D) -> String where D: Data")
def sha256(data: Data) -> str:
    """Return the SHA-256 digest as 64 hexadecimal digits.

    Example: Crypto.sha256("mesh").slice(0, 8)  # => "d30ca7a7"
    """
    return hashlib.sha256(bytes_of(data)).hexdigest()


@mesh("Crypto.sha512", "(D) -> String where D: Data")
def sha512(data: Data) -> str:
    """Return the SHA-512 digest as 128 hexadecimal digits.

    Example: let checksum = Crypto.sha512("mesh")
    """
    return hashlib.sha512(bytes_of(data)).hexdigest()


@mesh("Crypto.sha256_hex", "(Bytes) -> String")
def sha256_hex(data: bytes) -> str:
    """Return the SHA-256 digest in lower-case hexadecimal, like `Crypto.sha256`.

    Example: Crypto.sha256_hex(Bytes.from_utf8("mesh")).slice(0, 8)  # => "d30ca7a7"
    """
    return sha256(data)


@mesh("Crypto.sha512_hex", "(Bytes) -> String")
def sha512_hex(data: bytes) -> str:
    """Return the SHA-512 digest in lower-case hexadecimal, like `Crypto.sha512`.

    Example: Crypto.sha512_hex(Bytes.empty()).slice(0, 8)  # => "cf83e135"
    """
    return sha512(data)


@mesh("Crypto.hmac_sha256", "(K, M) -> String where K: Data, M: Data")
def hmac_sha256(key: Data, message: Data) -> str:
    """Return the HMAC-SHA-256 (RFC 2104) of a message, in hexadecimal.

    Example: Crypto.hmac_sha256("k", "mesh").slice(0, 8)  # => "7ecb67d3"
    """
    return hmac.digest(bytes_of(key), bytes_of(message), "sha256").hex()


@mesh("Crypto.hmac_sha512", "(K, M) -> String where K: Data, M: Data")
def hmac_sha512(key: Data, message: Data) -> str:
    """Return the HMAC-SHA-512 (RFC 2104) of a message, in hexadecimal.

    Example: let signature = Crypto.hmac_sha512("secret key", "mesh")
    """
    return hmac.digest(bytes_of(key), bytes_of(message), "sha512").hex()


@mesh("Crypto.secure_compare", "(A, B) -> Bool where A: Data, B: Data")
def secure_compare(a: Data, b: Data) -> bool:
    """Compare two Strings or Bytes for equality in constant time.

    The time does not depend on where they differ, which prevents timing attacks.

    Example: Crypto.secure_compare("secret", "secret")  # => true
    """
    return hmac.compare_digest(bytes_of(a), bytes_of(b))


@mesh("Bytes.secure_equals", "(Bytes, Bytes) -> Bool")
def secure_equals(a: bytes, b: bytes) -> bool:
    """Compare two values for equality in constant time, like `Crypto.secure_compare`.

    Example: Bytes.secure_equals(Bytes.from_utf8("a"), Bytes.from_utf8("b"))  # => false
    """
    return secure_compare(a, b)


@mesh("Crypto.uuid4", "() -> String")
def uuid4() -> str:
    """Return a random UUID (RFC 9562, version 4) as a string of 36 characters.

    Example: let order_id = Crypto.uuid4()
    """
    number = bytearray(urandom(16))
    number[6] = number[6] & 0x0F | 0x40
    number[8] = number[8] & 0x3F | 0x80
    digits = number.hex()
    return f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"


@mesh("Crypto.random_hex", "(Int) -> String")
def random_hex(count: int) -> str:
    """Return `count` secure random bytes in hexadecimal, for tokens and keys.

    Panics if `count` is negative.

    Example: let session_token = Crypto.random_hex(16)
    """
    if count < 0:
        raise Panic(f"Crypto.random_hex: negative count {count}")
    return urandom(count).hex()


@mesh("Crypto.hash_password", "(D) -> String where D: Data", parks=True)
def hash_password(password: Data) -> str:
    """Hash a password for storage, with Argon2id (RFC 9106) and a random salt.

    The result is a PHC string, which contains the parameters, so other Argon2 libraries can verify
    it. The call takes 64 MiB and about 0.2 seconds in a thread, while other processes continue.

    Example: let stored_hash = Crypto.hash_password("secret")
    """
    salt = urandom(16)
    digest = OFFLOAD.call(_argon2id, bytes_of(password), salt, 32, _MEMORY_KIB, _PASSES, 1)
    fields = "$".join(encode_base64(data).rstrip("=") for data in (salt, digest))
    return f"$argon2id$v=19$m={_MEMORY_KIB},t={_PASSES},p=1${fields}"


@mesh("Crypto.verify_password", "(D, String) -> Bool where D: Data", parks=True)
def verify_password(password: Data, hash: str) -> bool:
    """Return whether `password` matches an Argon2id hash in PHC format.

    The comparison takes constant time. Panics if `hash` is malformed, or requires more than 256
    MiB, 16 passes or 16 lanes.

    Example: Crypto.verify_password("secret", Crypto.hash_password("secret"))  # => true
    """
    match = re.fullmatch(_PHC, hash)
    if match is None:
        raise Panic(_NOT_A_HASH)
    memory, passes, lanes = map(int, match.groups()[:3])
    if memory > _MAX_MEMORY_KIB or passes > _MAX_PASSES or lanes > _MAX_LANES:
        raise Panic(
            f"Crypto.verify_password: the hash requires m={memory},t={passes},p={lanes}, but the "
            f"limits are m={_MAX_MEMORY_KIB},t={_MAX_PASSES},p={_MAX_LANES}"
        )
    salt, digest = from_base64(match[4]), from_base64(match[5])
    if not (isinstance(salt, Ok) and isinstance(digest, Ok)) or memory < 8 * lanes:
        raise Panic(_NOT_A_HASH)
    arguments = bytes_of(password), salt._0, len(digest._0), memory, passes, lanes
    return secure_compare(OFFLOAD.call(_argon2id, *arguments), digest._0)


def _argon2id(password: bytes, salt: bytes, size: int, kib: int, passes: int, lanes: int) -> bytes:
    function = Argon2id(salt=salt, length=size, iterations=passes, lanes=lanes, memory_cost=kib)
    return function.derive(password)
