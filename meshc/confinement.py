"""Confinement of file access to a root directory.

A cloned project or a fetched package can contain symbolic links to anywhere. Every path that a
command derives therefore comes from this module. The root is trusted, because the user
has named it or it has been checked in the same way.

Reads may follow a link that stays inside the root. Writes and deletions follow no link, because a
link inside the root can still point to `.git/hooks` or to source files. Neither uses a file that
another user has created in a shared directory such as `/tmp`. `meshc fmt` rewrites the source files
that it has read, so it uses the rule for reads.

A warm start runs this module, so it imports nothing expensive.
"""

import os
from stat import S_ISLNK

from meshc import MANIFEST, ProjectError
from meshrt.system.ownership import is_planted


def readable(root: str, *parts: str) -> str:
    """Return the path `root/parts` for reading. It need not exist, and a part may contain `/`.

    Raises ProjectError if the path leaves `root`, or passes through a broken link or a file that
    another user has planted.
    """
    for link in _links(root, parts):
        try:
            # Without `strict`, a target longer than PATH_MAX would be resolved only in part.
            target = os.path.realpath(link, strict=True)
        except OSError, RecursionError:
            raise ProjectError(f"'{link}' is a broken symbolic link; remove it") from None
        base = os.path.realpath(root)
        if not is_within(target, base):
            raise ProjectError(
                f"'{link}' is a symbolic link that leaves '{base}'; replace it with a copy, or "
                "use a `path` dependency"
            )
        _links(base, (os.path.relpath(target, base),))
    return os.path.join(root, *parts)


def writable(root: str, *parts: str) -> str:
    """Return the path `root/parts` for writing or deleting. The arguments are as for `readable`.

    Raises ProjectError if the path leaves `root`, or passes through any link or through a file that
    another user has planted.
    """
    for link in _links(root, parts):
        raise ProjectError(
            f"'{link}' is a symbolic link, and meshc does not write or delete through links; "
            "remove it"
        )
    return os.path.join(root, *parts)


def is_within(path: str, directory: str) -> bool:
    """Return whether `path` is `directory` or lies below it. Both must be normalized."""
    return os.path.join(path, "").startswith(os.path.join(directory, ""))


def relative_path(path: str, start: str = os.curdir) -> str:
    """Return `path` relative to `start`, or the absolute path if it is on another Windows drive."""
    try:
        return os.path.relpath(path, start)
    except ValueError:
        return os.path.abspath(path)


def find_files(
    directory: str, suffix: str, *, root: str | None = None, nested_projects: bool = True
) -> list[tuple[str, ...]]:
    """Return the path components of the files below `directory` that end in `suffix`, sorted.

    Hidden names, `target` directories, links to directories and broken links are skipped.

    Args:
        directory: The directory to search.
        suffix: The end of the file names.
        root: The project around `directory`, if links may lead anywhere inside it.
        nested_projects: Whether to search subdirectories that have their own manifest.

    Raises:
        ProjectError: A directory cannot be read, or a file is not `readable`.
    """
    files = []
    pending: list[tuple[str, ...]] = [()]
    while pending:
        prefix = pending.pop()
        current = os.path.join(directory, *prefix)
        try:
            with os.scandir(current) as entries:
                for entry in entries:
                    name = entry.name
                    if name.startswith("."):
                        continue
                    if entry.is_dir(follow_symlinks=False):
                        if name != "target" and (
                            nested_projects or not os.path.exists(f"{entry.path}/{MANIFEST}")
                        ):
                            pending.append((*prefix, name))
                    elif name.endswith(suffix) and entry.is_file():
                        files.append((*prefix, name))
        except OSError as error:
            raise ProjectError(f"Failed to read '{current}': {error.strerror or error}") from None
    base, inside = directory, ""
    if root is not None:
        real, real_root = os.path.realpath(directory), os.path.realpath(root)
        if real != real_root and is_within(real, real_root):
            base, inside = real_root, os.path.relpath(real, real_root)
    files.sort()
    for parts in files:
        readable(base, inside, *parts)
    return files


def _links(root: str, parts: tuple[str, ...]) -> list[str]:
    """Return the links in the path from `root` to `root/parts`, and reject unsafe components."""
    relative = os.path.join(*parts)
    normal = relative.replace(os.sep, "/")
    names = normal.split("/")
    if normal.startswith("/") or os.path.splitdrive(relative)[0] or os.pardir in names:
        raise ProjectError(f"'{relative}' is outside '{root}'")
    links = []
    path = root
    for name in names:
        path = os.path.join(path, name)
        try:
            status = os.lstat(path)
            planted = is_planted(path, status)
        except OSError:
            # The path does not exist yet, or the caller will get the same error.
            break
        if planted:
            raise ProjectError(
                f"'{path}' belongs to another user and is in a directory that every user can "
                "write to; move your project to a separate directory"
            )
        if S_ISLNK(status.st_mode):
            links.append(path)
    return links
