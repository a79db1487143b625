"""The files of the compiler's caches.

An entry consists of a checksum and marshalled data. The checksum protects `marshal` from corrupt
files. Entries are written atomically, and the oldest ones are evicted when there are too many or
they are too large. If the cache cannot be read or written, the compiler works without it.

A warm start runs this module, so it imports nothing expensive.
"""

import marshal
import os
import sys
import time
lazy from collections.abc import Callable
lazy from typing import Any

from meshc.cache_directory import cache_directory
from meshrt.system.ownership import is_trusted_owner
lazy from meshrt.system.atomic_files import write_atomically

try:  # `_blake2` imports ten times faster than `hashlib`.
    from _blake2 import blake2b as blake2b
except ImportError:
    from hashlib import blake2b as blake2b

MAGIC = b"mesh-py 3\n"
DIGEST_BYTES = 20
MAX_ENTRIES = 256
"""Entries of the compilation cache for whole programs.

Limit (tools, entries): The oldest entries are removed, until half as many remain.

These are the entries directly in the cache directory.
"""

MAX_BYTES = 256 << 20
"""The total size of the cached programs, and that of the cached modules.

Limit (tools, bytes): The oldest entries are removed, until half of that size remains.
"""

NO_CODE = "__pycache__", "templates"

_STARTED = time.time_ns()


def cached_table[T](name: str, files: list[str], compute: Callable[[], T]) -> T:
    """Return a table that the compiler derives from its own code, from the cache if possible.

    Args:
        name: The prefix of the entry's name.
        files: The paths of all files that the table depends on.
        compute: Returns the table, which `marshal` must be able to serialize.
    """
    folder, stamps = cache_directory(), stable_stamps(files)
    if folder is None or stamps is None:
        return compute()
    inputs = ascii((sys.version, files, stamps)).encode()
    key = f"{name}-{blake2b(inputs, digest_size=DIGEST_BYTES).hexdigest()}"
    entry = read_entry(folder, key)
    table: T = compute() if entry is None else entry[0]
    if entry is None and stable_stamps(files) == stamps:
        write_entry(folder, key, (table,))
        evict(folder, MAX_ENTRIES)
    return table


def stamps_of(paths: list[str]) -> list[tuple[int, int]]:
    """Return the size and modification time of each file. Raises OSError."""
    return [(status.st_size, status.st_mtime_ns) for status in map(os.stat, paths)]


def sources_fingerprint(*folders: str) -> bytes:
    """Return a fingerprint that changes whenever a source file below `folders` changes."""
    lines = (f"{path}:{size}:{changed}" for path, size, changed in source_files(*folders))
    return "\n".join(lines).encode("utf-8", "surrogateescape")


def source_files(*folders: str) -> list[tuple[str, int, int]]:
    """Return the path, size and modification time of each source file below `folders`, sorted."""
    files: list[tuple[str, int, int]] = []
    pending = [*folders]
    while pending:
        with os.scandir(pending.pop()) as entries:
            for entry in entries:
                name = entry.name
                if name.endswith((".py", ".peg")):
                    status = entry.stat()
                    files.append((entry.path, status.st_size, status.st_mtime_ns))
                elif "." not in name and name not in NO_CODE and entry.is_dir():
                    pending.append(entry.path)
    return sorted(files)


def stable_stamps(paths: list[str]) -> list[tuple[int, int]] | None:
    """Return the size and modification time of some of the compiler's files.

    Returns None if one has changed during this run, because the loaded code may then be outdated.
    """
    try:
        stamps = stamps_of(paths)
    except OSError:
        return None
    now = time.time_ns()
    return None if any(_STARTED < changed <= now for _, changed in stamps) else stamps


def read_entry(folder: str, key: str) -> tuple[Any, ...] | None:
    """Return the values in an entry, or None if it is missing, corrupt or another user's."""
    try:
        with open(os.path.join(folder, key), "rb") as file:
            if not is_trusted_owner(os.fstat(file.fileno())):
                return None
            data = file.read()
    except OSError:
        return None
    start = len(MAGIC) + DIGEST_BYTES
    content = data[start:]
    if data[:start] != _header(key, content):
        return None
    entry: tuple[Any, ...] = marshal.loads(content)
    return entry


def write_entry(folder: str, key: str, entry: tuple[Any, ...]) -> None:
    """Write an entry atomically. I/O errors are ignored."""
    content = marshal.dumps(entry)
    try:
        write_atomically(os.path.join(folder, key), _header(key, content) + content)
    except OSError:
        return


def _header(key: str, content: bytes) -> bytes:
    digest = blake2b(key.encode(), digest_size=DIGEST_BYTES)
    digest.update(content)
    return MAGIC + digest.digest()


def evict(folder: str, max_entries: int) -> None:
    """Evict the oldest files, down to half of each limit, if a directory exceeds a limit."""
    try:
        with os.scandir(folder) as entries:
            statuses = [(entry.stat(), entry.path) for entry in entries if entry.is_file()]
    except OSError:
        # Another process may be evicting files too.
        return
    count, size = len(statuses), sum(status.st_size for status, _ in statuses)
    if count <= max_entries and size <= MAX_BYTES:
        return
    for status, path in sorted(statuses, key=lambda file: (file[0].st_mtime_ns, file[1])):
        if count <= max_entries // 2 and size <= MAX_BYTES // 2:
            return
        _remove(path)
        count, size = count - 1, size - status.st_size


def _remove(path: str) -> None:
    try:
        os.unlink(path)
    except OSError:
        return
