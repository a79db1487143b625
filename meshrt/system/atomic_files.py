"""Atomic replacement of files: write a temporary file, then rename it.

A reader sees either the old or the new contents. The data is not flushed to the disk, so a power
failure can still lose it.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager, suppress


@contextmanager
def replacing(path: str, scratch: str | None = None) -> Iterator[str]:
    """Yield an unused temporary path, and rename the file there to `path` when the block completes.

    The block creates the file, in mode "x" so that it follows no link. Any exception, including
    KeyboardInterrupt and cancellation, deletes the file and leaves `path` unchanged.

    Args:
        path: The file to create or replace. If it is a link, the link itself is replaced.
        scratch: The directory for the temporary file, on the same file system as `path`. The
            default is the directory of `path`.

    Raises:
        OSError: The file cannot be renamed.
    """
    # A pid would not be unique, because containers that share a directory can have the same one.
    temporary = os.path.join(scratch or os.path.dirname(path), f".mesh-{os.urandom(8).hex()}.tmp")
    try:
        yield temporary
        os.replace(temporary, path)
    except BaseException:
        # A path that contains NUL raises ValueError.
        with suppress(OSError, ValueError):
            os.unlink(temporary)
        raise


def write_atomically(path: str, data: bytes, mode: int = 0o666, *, use_umask: bool = True) -> None:
    """Create or replace a file with `data`, as described for `replacing`.

    Args:
        path: The file. Its directory must exist.
        data: The new contents.
        mode: The permissions of the new file.
        use_umask: Whether the umask restricts `mode`, as it does for any new file.

    Raises:
        OSError: The file cannot be written.
    """
    with (
        replacing(path) as temporary,
        open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file,
    ):
        file.write(data)
        if not use_umask:
            os.fchmod(file.fileno(), mode)
