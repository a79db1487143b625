"""The store of compiled modules, in the directory `modules` of the cache.

The name of an entry is a hash of one source file, the Python version, and the size and modification
time of every file of the compiler. The entry holds the module's summary and code, each with the
trace that says when it is valid (`meshc.build.dependencies`). No entry refers to another one, so
concurrent builds and eviction can cause only cache misses. The file format and the ownership checks
are those of `meshc.cache_entries`. No file of a project is ever deserialized.

The hash in the name also covers the file's absolute path and the files of the runtime. An entry
holds up to `MAX_VARIANTS` variants of the code, for different optimizer options, coverage and test
files. A test reuses the code from `meshc run`, unless the module reads a whole-program fact that
differs. For example, a test always uses processes, so it cannot share the code of a program that
does not. One more entry for each project holds the results of the ownership solver from its last
build.
"""

import os
import sys
from collections.abc import Iterable, Mapping
from contextlib import suppress
from hashlib import blake2b
from typing import NamedTuple

import meshrt
from meshc import cache_entries
from meshc.build import cache
from meshc.cache_directory import cache_directory
from meshc.discovery import InputFile

MAX_ENTRIES = 4096
"""Entries of the compilation cache for single modules.

Limit (tools, entries): The least recently used entries are removed, until half as many remain.
"""

MAX_VARIANTS = 6


class Entry(NamedTuple):
    """The cached results for one source file, in serialized form.

    Attributes:
        module: The parsed module, its summary and its warnings (`meshc.build.summaries`).
        trace: The facts that the type checker has read.
        facts: The input of the effect analysis.
        variants: The options, the trace and the code of each compilation, newest first. Programs
            that share a module, such as test files, can need different code for it.
    """

    module: bytes
    trace: bytes
    facts: bytes
    variants: tuple[tuple[bytes, bytes, bytes], ...] = ()


class ModuleStore:
    """The cached modules. If the disk cannot be used, the store keeps them only in memory."""

    def __init__(self) -> None:
        self._entries: dict[str, Entry] = {}
        self._folder = _folder()
        files = cache_entries.source_files(cache.COMPILER, os.path.dirname(meshrt.__file__))
        self._compiler = blake2b(ascii((sys.version, sys.flags.optimize, files)).encode()).digest()
        self._paths = [path for path, _, _ in files]
        # A bit for each of `_paths` that was loaded when one of the fetched entries was written.
        self._loaded = 0

    def key(self, file: InputFile, *context: object) -> str:
        """Return the name of a file's entry. `context` holds the other arguments of the parser."""
        digest = blake2b(self._compiler, digest_size=cache_entries.DIGEST_BYTES)
        # Commands spell the path differently, and share the entry.
        digest.update(ascii((file.relative, os.path.abspath(file.display_path), context)).encode())
        digest.update(file.data)
        return digest.hexdigest()

    def fetch(self, key: str) -> Entry | None:
        """Return an entry, or None if it is missing or invalid."""
        if key not in self._entries and self._folder is not None:
            stored = cache_entries.read_entry(self._folder, key)
            if stored is not None:
                loaded, *parts = stored
                self._loaded |= loaded
                self._entries[key] = Entry(*parts)
                with suppress(OSError):
                    # Eviction removes the entries that have been unused for the longest time.
                    os.utime(os.path.join(self._folder, key))
        return self._entries.get(key)

    def store(self, entries: Mapping[str, Entry]) -> None:
        """Add or replace entries. I/O errors are ignored."""
        self._entries.update(entries)
        files = cache.loaded_files()
        if entries and self._folder is not None and cache_entries.stable_stamps(files) is not None:
            loaded = self._loaded | self._bits(files)
            for key, entry in entries.items():
                cache_entries.write_entry(self._folder, key, (loaded, *entry))
            cache_entries.evict(self._folder, MAX_ENTRIES)

    def compiler_files(self) -> list[str]:
        """Return the files of the compiler that have produced the entries fetched from disk."""
        return [path for bit, path in enumerate(self._paths) if self._loaded >> bit & 1]

    def _bits(self, files: Iterable[str]) -> int:
        paths = set(map(os.path.abspath, files))
        return sum(1 << bit for bit, path in enumerate(self._paths) if path in paths)


def _folder() -> str | None:
    """Return the directory of the entries, which is created if necessary, or None."""
    parent = cache_directory()
    if parent is None:
        return None
    folder = os.path.join(parent, "modules")
    try:
        os.makedirs(folder, mode=0o700, exist_ok=True)
    except OSError:
        return None
    return None if os.path.islink(folder) else folder
