"""`Path`: the parts of paths, as texts; nothing is looked up. Names are separated by `/`."""

from __future__ import annotations

from os import getcwd
from os.path import normpath, splitext

from meshrt.crash_report import system_text
from meshrt.library import mesh
from meshrt.system.os_strings import from_os
from meshrt.values import Panic

__mesh_preemptible__ = True


@mesh("Path.join", "(String, String) -> String")
def join(path: str, name: str) -> str:
    """One path behind another, with one `/` between them.

    Example: Path.join("data/", "/a.csv") == "data/a.csv"
    """
    if not path or not name:
        return path or name
    return f"{path.rstrip('/')}/{name.lstrip('/')}"


@mesh("Path.basename", "(String) -> String")
def basename(path: str) -> str:
    """The last name in a path; a `/` at its end does not count.

    Example: Path.basename("a/b.gz") == "b.gz"
    """
    return path.rstrip("/").rpartition("/")[2]


@mesh("Path.dirname", "(String) -> String")
def dirname(path: str) -> str:
    """What stands before the last name: `.` if there is nothing, `/` in front of a name that begins
    with it.

    Example: Path.dirname("a/b.gz") == "a" and Path.dirname("a.csv") == "."
    """
    before, slash, _ = path.rstrip("/").rpartition("/")
    return before.rstrip("/") or ("/" if slash or path.startswith("/") else ".")


@mesh("Path.extension", "(String) -> String")
def extension(path: str) -> str:
    """The end of the last name from its last dot on. A dot at its beginning makes it a hidden one,
    and no extension.

    Example: Path.extension("x/a.tar.gz") == ".gz" and Path.extension(".bashrc") == ""
    """
    return splitext(basename(path))[1]


@mesh("Path.absolute", "(String) -> String")
def absolute(path: str) -> str:
    """Returns the absolute path without `.` and `..`. A relative path starts in the working
    directory.

    Example: Path.absolute("/a/./b/../c") == "/a/c"
    """
    if not path.startswith("/"):
        try:
            path = join(from_os(getcwd()), path)
        except OSError as error:
            raise Panic(f"Path.absolute: {system_text(error)}") from None
    return "/" + normpath(path).lstrip("/")
