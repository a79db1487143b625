"""Cache of already formatted sources, which lets `meshc fmt` skip parsing them.

One file in the build cache holds the hashes of the sources, newest last. Each hash also covers the
style and the formatter's own source code, so a stale entry never matches.
"""

import os
from contextlib import suppress

from meshc.build.cache import COMPILER
from meshc.cache_directory import cache_directory
from meshc.cache_entries import sources_fingerprint
from meshrt.system.atomic_files import write_atomically

try:  # As in the build cache: hashlib takes ten times as long to import.
    from _blake2 import blake2b
except ImportError:
    from hashlib import blake2b

HASH_BYTES = 16
LIMIT = 100_000
_NAME = "formatted"


class FormattedSources:
    """The set of sources that are known to be formatted in one style. `save` persists additions."""

    def __init__(self, style: str) -> None:
        folders = (os.path.join(COMPILER, part) for part in ("tools/formatter", "syntax"))
        self.seed = blake2b(style.encode() + sources_fingerprint(*folders)).digest()
        folder = cache_directory()
        self.path = None if folder is None else os.path.join(folder, _NAME)
        self.hashes = _read(self.path)
        self.new: dict[bytes, None] = {}

    def hash_of(self, data: bytes) -> bytes:
        """Return the hash of a source, keyed by the style and the formatter version."""
        return blake2b(data, digest_size=HASH_BYTES, key=self.seed).digest()

    def __contains__(self, data: bytes) -> bool:
        return self.hash_of(data) in self.hashes

    def add(self, data: bytes) -> None:
        """Record that a source is formatted."""
        self.new[self.hash_of(data)] = None

    def save(self) -> None:
        """Write the new entries to the cache file, ignoring I/O errors."""
        if self.path is None or not self.new:
            return
        # Read the file again, because another process may have updated it.
        hashes = [*(_read(self.path) | self.new)][-LIMIT:]
        with suppress(OSError):
            write_atomically(self.path, b"".join(hashes))


def _read(path: str | None) -> dict[bytes, None]:
    """Return the hashes in a file in order, or an empty dict if the file cannot be read."""
    try:
        with open(path or "", "rb") as file:
            data = file.read()
    except OSError:
        return {}
    usable_length = len(data) - len(data) % HASH_BYTES
    return dict.fromkeys(data[at : at + HASH_BYTES] for at in range(0, usable_length, HASH_BYTES))
