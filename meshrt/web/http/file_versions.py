"""File versions: the size, the entity tag and the date of a file that the server sends.

The tag is a hash of the content, because the modification time does not identify a version.
Reproducible builds use one time for all releases, and copies on two nodes have different times.
"""

import os
from email.utils import formatdate
from hashlib import file_digest, sha256
from time import time
from typing import Final, NamedTuple
lazy from io import FileIO

from meshrt.process.core.run_state import per_run

_MAX_HASHED_SIZE: Final = 64 << 20
"""The size of a static file whose `ETag` is a hash of its content.

Limit (web, bytes): The tag of a larger file depends on its inode and times, so it differs between
machines.

Hashing a larger file would delay its first response too much.
"""

# The coarsest resolution of file times, in seconds. A further write within it may not change them.
_RESOLUTION: Final = 2.0

# Nix and many image builders set all times to the start of 1970 or 1980. This is 2 January 1980.
_FIRST_REAL_TIME: Final = 315_619_200

_MAX_CACHED: Final = 10_000
_digests: Final[dict[tuple[int, ...], str]] = per_run({})


class Version(NamedTuple):
    """A file's size in bytes, its unquoted entity tag, and its HTTP date or "" if it has none."""

    size: int
    digest: str
    date: str


def version_of(file: FileIO) -> Version:
    """Return the version of an open file, which this may read to its end. Raises OSError."""
    now = time()
    status = os.fstat(file.fileno())
    # No program can restore the time of the last status change.
    key = (status.st_dev, status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns)
    if status.st_size > _MAX_HASHED_SIZE:
        digest = sha256(repr(key[1:]).encode()).hexdigest()
    elif not (digest := _digests.get(key, "")):
        digest = file_digest(file, sha256).hexdigest()
        if len(_digests) >= _MAX_CACHED:
            _digests.clear()
        if now - status.st_ctime > _RESOLUTION:
            _digests[key] = digest
    is_real = _FIRST_REAL_TIME <= status.st_mtime <= now
    date = formatdate(status.st_mtime_ns // 1_000_000_000, usegmt=True) if is_real else ""
    return Version(status.st_size, digest[:32], date)
