"""The on-disk cache of compiled programs.

Each entry is one file in the user's cache directory (see `meshc.cache_directory`). Its name is a
hash of the compiler's inputs: all source files and their paths, the manifest, the project path as
given (it appears in code objects and warnings), the compiler's location, the disabled optimizer
passes, and the Python version.

An entry lists the compiler and runtime files that were loaded when it was written, with their sizes
and modification times. It is valid only while these are unchanged. Checking all of the compiler's
files instead would take a third of the start-up time. Entries are written atomically, and the
oldest ones are evicted when there are too many or they are too large.

An entry consists of a checksum and marshalled data. The checksum protects `marshal` from corrupt
files. If the cache cannot be read or written, the compiler works without it.
"""

import marshal
import os
import sys
import time
lazy from typing import Any

from meshc.build.program import Program
from meshc.cache_directory import cache_directory
from meshc.discovery import Inputs
from meshrt.system.ownership import is_trusted_owner
lazy from meshrt.system.atomic_files import write_atomically

try:  # `_blake2` imports ten times faster than `hashlib`.
    from _blake2 import blake2b
except ImportError:
    from hashlib import blake2b

MAGIC = b"mesh-py 3\n"
DIGEST_BYTES = 20
MAX_ENTRIES = 256
MAX_BYTES = 256 << 20
"""The limit on the total size of the programs, and on that of the modules."""
NO_CODE = "__pycache__", "templates"
COMPILER = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
"""The directory of the `meshc` package."""

_STARTED = time.time_ns()


def key_of(inputs: Inputs, package: str = "", disabled: frozenset[str] = frozenset()) -> str:
    """Return the name of the cache entry for a program.

    Args:
        inputs: The files of the program.
        package: The Python package that is generated for the program, if any.
        disabled: The optimizer passes that the compilation skips.
    """
    digest = blake2b(digest_size=DIGEST_BYTES)

    def add(data: bytes) -> None:
        # The length prefix makes the boundaries between fields unambiguous.
        digest.update(len(data).to_bytes(8, "little"))
        digest.update(data)

    add(sys.version.encode())
    add(os.fsencode(COMPILER))
    add(os.fsencode(inputs.root))
    add(package.encode())
    add(" ".join(sorted(disabled)).encode())
    add(b"file" if inputs.single else b"directory")
    for manifest in (inputs.manifest, inputs.enclosing_manifest):
        add(b"" if manifest is None else b"+" + manifest)
    for file in inputs.files:
        add(os.fsencode(file.relative))
        # A package may have moved since the last run.
        add(os.fsencode(file.display_path))
        add(file.data)
        if (owner := file.package) is not None:
            add(repr((owner.name, owner.is_direct, owner.dependencies, owner.indirect)).encode())
    return digest.hexdigest()


def loaded_files() -> list[str]:
    """Return the paths of the compiler and runtime files that this process has loaded."""
    modules = [
        m for name, m in list(sys.modules.items()) if name.partition(".")[0] in ("meshc", "meshrt")
    ]
    paths = [path for module in modules if (path := getattr(module, "__file__", None))]
    return [*paths, os.path.join(COMPILER, "syntax", "grammar.peg")]


def _stamps(paths: list[str]) -> list[tuple[int, int]]:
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


def fetch(key: str) -> Program | None:
    """Return the program cached under `key`, or None if the entry is missing or invalid."""
    folder = cache_directory()
    entry = None if folder is None else read_entry(folder, key)
    if entry is None:
        return None
    paths, stamps, *parts = entry
    try:
        current = _stamps(paths)
    except OSError:
        return None
    # The layers of a container image keep only the whole seconds of a modification time.
    is_valid = current == stamps or all(
        stamp in ((size, changed), (size, changed - changed % 10**9))
        for stamp, (size, changed) in zip(current, stamps, strict=True)
    )
    return Program(*parts) if is_valid else None


def store(key: str, program: Program) -> None:
    """Cache `program` under `key`. I/O errors are ignored."""
    folder = cache_directory()
    if folder is None:
        return
    paths = sorted({*loaded_files(), *program.compiler_files})
    stamps = stable_stamps(paths)
    if stamps is not None:
        entry = paths, stamps, program.codes, program.uses_processes, program.warnings
        write_entry(folder, key, entry)
        evict(folder, MAX_ENTRIES)


def stable_stamps(paths: list[str]) -> list[tuple[int, int]] | None:
    """Return the size and modification time of some of the compiler's files.

    Returns None if one has changed during this run, because the loaded code may then be outdated.
    """
    try:
        stamps = _stamps(paths)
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
