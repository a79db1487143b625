"""Contents of a fetched package: limits, installation and comparison with the installed copy."""

import os
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from tempfile import TemporaryDirectory
from typing import NamedTuple

from meshc import PACKAGES
from meshc.confinement import writable

MAX_ENTRIES = 20_000
"""Files and directories in a package from Git or a registry.

Limit (tools, entries): `meshc deps` and `meshc publish` reject the package.
"""

MAX_DEPTH = 64
"""The depth of a path in a package from Git or a registry.

Limit (tools, levels): `meshc deps` and `meshc publish` reject the package.
"""


class InvalidPackage(Exception):
    """A damaged, unsafe or oversized package. The text is a clause such as "it is too large"."""


class File(NamedTuple):
    """A file of a package. The `data` of a symbolic link is its target."""

    data: bytes
    is_executable: bool = False
    is_link: bool = False


class Limits:
    """Validator for the files of one package. Call `admit` before reading each file."""

    def __init__(self, max_bytes: int) -> None:
        self._max_bytes = max_bytes
        self._bytes = 0
        self._files: set[str] = set()
        self._directories: set[str] = set()

    def admit(self, path: str, size: int) -> None:
        """Count a file of `size` bytes. Raises InvalidPackage for a bad path or an exceeded
        limit.
        """
        parts = path.split("/")
        if len(parts) > MAX_DEPTH:
            raise InvalidPackage(f"it has directories that are nested more than {MAX_DEPTH} deep")
        # A `.git` directory could configure commands that git runs there.
        if "\0" in path or any(part.lower() in ("", ".", "..", ".git") for part in parts):
            raise InvalidPackage(f"it has a file with the forbidden path {path!r}")
        if path in self._files or size < 0:
            raise InvalidPackage(f"it has a duplicate or damaged entry for {path!r}")
        self._files.add(path)
        self._directories.update("/".join(parts[:end]) for end in range(1, len(parts)))
        self._bytes += size
        if len(self._files) + len(self._directories) > MAX_ENTRIES:
            raise InvalidPackage(f"it has more than {MAX_ENTRIES} files and directories")
        if self._bytes > self._max_bytes:
            raise InvalidPackage(f"its files have more than {self._max_bytes} bytes")


@contextmanager
def scratch_directory(root: str) -> Iterator[str]:
    """Yield the absolute path of a new temporary directory inside the project's `.mesh`.

    It is on the same file system as the packages, so that its contents can be renamed into place.
    """
    parent = writable(root, PACKAGES[0])
    os.makedirs(parent, exist_ok=True)
    with TemporaryDirectory(prefix="tmp-", dir=parent) as directory:
        yield os.path.abspath(directory)


def install(files: Mapping[str, File], directory: str, scratch: str, git: str = "") -> None:
    """Replace `directory` with one that holds `files`, so that it is never partly written.

    Args:
        files: The files by their relative paths.
        directory: The destination, which the caller has checked with `writable`.
        scratch: A `scratch_directory`.
        git: A directory to move into the package as `.git`, if any.

    Raises:
        OSError: A file cannot be written.
        ProjectError: A path passes through one of the package's links.
    """
    staged = os.path.join(scratch, "package")
    os.mkdir(staged)
    for name, file in files.items():
        path = writable(staged, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        if file.is_link:
            if b"\0" in file.data:
                raise InvalidPackage(f"it has a damaged link {name!r}")
            os.symlink(file.data, path)
        else:
            mode = 0o777 if file.is_executable else 0o666
            with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode), "wb") as output:
                output.write(file.data)
    if git:
        os.rename(git, os.path.join(staged, ".git"))
    if os.path.isdir(directory):
        shutil.rmtree(directory)
    os.makedirs(os.path.dirname(directory), exist_ok=True)
    os.rename(staged, directory)


def is_intact(files: Mapping[str, File], directory: str) -> bool:
    """Return whether `directory` holds exactly `files`, apart from `.git`. No link is followed."""
    count = 0
    pending = [""]
    try:
        while pending:
            prefix = pending.pop()
            with os.scandir(os.path.join(directory, prefix)) as entries:
                for entry in entries:
                    name = prefix + entry.name
                    if entry.is_dir(follow_symlinks=False):
                        if name != ".git":
                            pending.append(f"{name}/")
                    elif name in files and _is_same(files[name], entry):
                        count += 1
                    else:
                        return False
    except OSError:
        return False
    return count == len(files)


def _is_same(file: File, entry: os.DirEntry[str]) -> bool:
    if file.is_link:
        return entry.is_symlink() and os.fsencode(os.readlink(entry)) == file.data
    if not entry.is_file(follow_symlinks=False):
        return False
    with open(entry, "rb") as installed:
        return installed.read(len(file.data) + 1) == file.data
