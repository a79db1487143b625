"""Which texts are known to be formatted, so that `meshc fmt` need not read them again.

One file beside the compiled programs holds the hashes of such texts, the latest last. The hash of a
text includes the style and the sources of the formatter, so that a hash is right or not found.
"""

from __future__ import annotations

import os

from meshc.build.cache import COMPILER, directory, sources_fingerprint

try:  # As there: hashlib takes ten times as long to load.
    from _blake2 import blake2b
except ImportError:
    from hashlib import blake2b

HASH_BYTES = 16
LIMIT = 100_000
_NAME = "formatted"


class FormattedTexts:
    """The hashes of formatted texts in one style; `save` keeps the new ones."""

    def __init__(self, style: str) -> None:
        folders = (os.path.join(COMPILER, part) for part in ("tools/formatter", "syntax"))
        self.seed = blake2b(style.encode() + sources_fingerprint(*folders)).digest()
        folder = directory()
        self.path = None if folder is None else os.path.join(folder, _NAME)
        self.known = _read(self.path)
        self.new: dict[bytes, None] = {}

    def hash_of(self, data: bytes) -> bytes:
        """The hash of a text; it depends on the style, too."""
        return blake2b(data, digest_size=HASH_BYTES, key=self.seed).digest()

    def __contains__(self, data: bytes) -> bool:
        return self.hash_of(data) in self.known

    def add(self, data: bytes) -> None:
        """Remember that a text is formatted."""
        self.new[self.hash_of(data)] = None

    def save(self) -> None:
        """Write down what is new. Does nothing where that is not possible."""
        if self.path is None or not self.new:
            return
        # Another process may have written since.
        hashes = [*(_read(self.path) | self.new)][-LIMIT:]
        temporary = f"{self.path}.{os.getpid()}"
        try:
            with open(temporary, "wb") as file:
                file.write(b"".join(hashes))
            os.replace(temporary, self.path)
        except OSError:
            return


def _read(path: str | None) -> dict[bytes, None]:
    """The hashes in a file, in order; none if it cannot be read."""
    try:
        with open(path or "", "rb") as file:
            data = file.read()
    except OSError:
        return {}
    whole = len(data) - len(data) % HASH_BYTES
    return dict.fromkeys(data[at : at + HASH_BYTES] for at in range(0, whole, HASH_BYTES))
