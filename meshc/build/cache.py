"""The on-disk cache of compiled programs.

Each entry is one file in the user's cache directory (see `meshc.cache_directory`). Its name is a
hash of the compiler's inputs: all source files and their paths, the manifest, the project path as
given (it appears in code objects and warnings), the compiler's location, the disabled optimizer
passes, and the Python version.

An entry lists the compiler and runtime files that were loaded when it was written, with their sizes
and modification times. It is valid only while these are unchanged. Checking all of the compiler's
files instead would take a third of the start-up time. `meshc.cache_entries` has the file format.
"""

import os
import sys

from meshc.build.program import Program
from meshc.cache_directory import cache_directory
from meshc.cache_entries import (
    DIGEST_BYTES,
    MAX_ENTRIES,
    blake2b,
    evict,
    read_entry,
    source_files,
    stable_stamps,
    stamps_of,
    write_entry,
)
from meshc.discovery import Inputs
lazy from meshrt import std

COMPILER = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
"""The directory of the `meshc` package."""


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
    # The compiler knows the names in all files of the standard library, but imports only some.
    paths += (path for path, _, _ in source_files(*std.__path__))
    return [*paths, os.path.join(COMPILER, "syntax", "grammar.peg")]


def fetch(key: str) -> Program | None:
    """Return the program cached under `key`, or None if the entry is missing or invalid."""
    folder = cache_directory()
    entry = None if folder is None else read_entry(folder, key)
    if entry is None:
        return None
    paths, stamps, *parts = entry
    try:
        current = stamps_of(paths)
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
