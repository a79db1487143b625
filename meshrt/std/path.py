"""`Path`: manipulation of `/`-separated paths, without accessing the file system.

On Windows, `\\` is a separator too, and a path may start with a drive."""

import sys
from os import getcwd
from os.path import abspath, normpath, splitdrive

from meshrt.library.functions import mesh
from meshrt.system.os_errors import system_text
from meshrt.system.os_strings import from_os, with_slashes
from meshrt.values import Panic
from meshrt.values.collections.chunked import stripped_end, stripped_start

__mesh_preemptible__ = True


@mesh("Path.join", "(String, String) -> String")
def join(path: str, name: str) -> str:
    """Join two paths with exactly one `/`.

    Example: Path.join("data/", "/a.csv")  # => "data/a.csv"
    """
    path = with_slashes(path)
    name = with_slashes(name)
    if not path or not name:
        return path or name
    return f"{stripped_end(path, '/')}/{stripped_start(name, '/')}"


@mesh("Path.basename", "(String) -> String")
def basename(path: str) -> str:
    """Return the last component of a path, ignoring a trailing `/`.

    Example: Path.basename("a/b.gz")  # => "b.gz"
    """
    return stripped_end(splitdrive(with_slashes(path))[1], "/").rpartition("/")[2]


@mesh("Path.dirname", "(String) -> String")
def dirname(path: str) -> str:
    """Return a path without its last component.

    If none remains, return `/` for an absolute path and `.` for a relative one.

    Example: Path.dirname("a/b.gz")  # => "a"
    """
    drive, path = splitdrive(with_slashes(path))
    before, slash, _ = stripped_end(path, "/").rpartition("/")
    return drive + (stripped_end(before, "/") or ("/" if slash or path.startswith("/") else "."))


@mesh("Path.extension", "(String) -> String")
def extension(path: str) -> str:
    """Return the extension of the last component, including its dot.

    Leading dots, as in `.profile`, do not start an extension.

    Example: Path.extension("x/a.tar.gz")  # => ".gz"
    """
    # `os.path.splitext` skips leading dots in a loop that cannot be preempted.
    _, dot, suffix = stripped_start(basename(path), ".").rpartition(".")
    return dot + suffix if dot else ""


@mesh("Path.absolute", "(String) -> String")
def absolute(path: str) -> str:
    """Return the absolute path without `.` and `..`.

    A relative path starts in the working directory.

    Example: Path.absolute("/a/./b/../c")  # => "/a/c"
    """
    if sys.platform == "win32":
        return with_slashes(abspath(path))
    if not path.startswith("/"):
        try:
            path = join(from_os(getcwd()), path)
        except OSError as error:
            raise Panic(f"Path.absolute: {system_text(error)}") from None
    return "/" + normpath(path).lstrip("/")
