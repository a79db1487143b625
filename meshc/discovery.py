"""Source file discovery: finds and reads the files of a program.

A project is a directory, and consists of all `*.mpl` files below it, sorted by path components.
Hidden names, `*.test.mpl` files, `target` directories and nested projects (directories with their
own `mesh.toml`) are excluded. The project's files are followed by those of the packages that the
manifest lists or that are installed in `.mesh/packages`. A single `.mpl` file is also a program,
together with the modules that it imports from the enclosing project.

All inputs of a compilation are read here, once, so that the cache key can be computed from their
bytes. A warm start runs this module, so it imports only modules that the interpreter has already
loaded.
"""

from __future__ import annotations

import os

from meshc import MANIFEST as MANIFEST
from meshc import PACKAGES
from meshc import ProjectError as ProjectError
from meshc.confinement import find_files, readable
from meshrt.system.ownership import is_own

MAIN = ("main.mpl",)
TEST_SUFFIX = ".test.mpl"


class InputFile:
    """One source file.

    Attributes:
        relative: The path within its project or package, with `/` as the separator.
        shown: The path to display in messages.
        data: The file's contents.
    """

    __slots__ = ("data", "relative", "shown")

    def __init__(self, relative: str, shown: str, data: bytes) -> None:
        self.relative = relative
        self.shown = shown
        self.data = data


class Inputs:
    """All files of one program.

    Attributes:
        root: The path that the user specified.
        single: Whether the program consists of a single file.
        manifest: The contents of `mesh.toml`, or None.
        files: The source files.
        entry: The relative path of the entry file, if it overrides the manifest.
        enclosing_manifest: If `root` is a file, the contents of its project's `mesh.toml`, or None.
            It provides only the package name.
    """

    __slots__ = ("enclosing_manifest", "entry", "files", "manifest", "root", "single")

    def __init__(
        self,
        root: str,
        single: bool,
        manifest: bytes | None,
        files: list[InputFile],
        entry: str | None = None,
        enclosing_manifest: bytes | None = None,
    ) -> None:
        self.enclosing_manifest = enclosing_manifest
        self.entry = entry
        self.root = root
        self.single = single
        self.manifest = manifest
        self.files = files


def discover(path: str, *, packages: bool = True) -> Inputs:
    """Find and read the files of the program at `path`, a directory or a `.mpl` file.

    If `packages` is true, a directory's dependencies are included. Raises ProjectError if `path` is
    not a program or a file cannot be read.
    """
    if os.path.isdir(path):
        names = _modules(path)
        files = [_read_input(path, name) for name in names]
        manifest = _manifest(path)
        for package in _package_roots(path, manifest) if packages else ():
            # The project's own modules shadow those of a package.
            own = {MAIN, *names}
            files += [_read_input(package, n) for n in _modules(package) if n not in own]
        return Inputs(path, False, manifest, files)
    if not os.path.exists(path):
        what = "File" if path.endswith(".mpl") else "Project directory"
        raise ProjectError(f"{what} '{path}' does not exist")
    if not path.endswith(".mpl"):
        raise ProjectError(f"'{path}' is not a directory or a .mpl file")
    file = InputFile(os.path.basename(path), path, _read(path, path))
    root = project_root(os.path.dirname(os.path.abspath(path)))
    try:
        manifest = None if root is None else _manifest(root)
    except ProjectError:
        # A file that imports nothing does not depend on its project.
        manifest = None
    if root is not None and imported_by(file.data):
        relative = os.path.relpath(path, root).replace(os.sep, "/")
        files = _with_imports(root, InputFile(relative, path, file.data))
        if len(files) > 1:
            return Inputs(path, False, None, files, relative, manifest)
    return Inputs(path, True, None, [file], None, manifest)


def project_root(directory: str) -> str | None:
    """Return the nearest directory at or above `directory` with a manifest, else with a `main.mpl`.

    A candidate counts only if it and that file belong to the current user, to root or to the owner
    of `directory`. Otherwise any user could turn `/tmp` into the project of everything below it.
    """
    return _nearest(directory, MANIFEST) or _nearest(directory, MAIN[0])


def is_module(path: str) -> bool:
    """Return whether `path` is a file in a project, other than its `main.mpl`."""
    directory, name = os.path.split(os.path.abspath(path))
    return os.path.isfile(path) and name != MAIN[0] and project_root(directory) is not None


def _nearest(start: str, name: str) -> str | None:
    directory = start
    while not _marks_project(os.path.join(directory, name), start):
        above = os.path.dirname(directory)
        if above == directory:
            return None
        directory = above
    return directory


def _marks_project(path: str, start: str) -> bool:
    """Return whether `path` is a file that a search from the directory `start` can trust."""
    if not os.path.isfile(path):
        return False
    try:
        statuses = os.lstat(path), os.stat(os.path.dirname(path) or os.curdir)
        return all(is_own(each) or each.st_uid == os.stat(start).st_uid for each in statuses)
    except OSError:
        return False


def _with_imports(root: str, file: InputFile) -> list[InputFile]:
    """Return `file` and its transitive imports from the project at `root`."""
    places = [root, *_package_roots(root, _manifest(root))]
    found = {file.relative: file}
    pending = [file]
    while pending:
        for module in imported_by(pending.pop().data):
            for place in places:
                parts = _path_of(place, module)
                if parts is None:
                    continue
                if "/".join(parts) not in found:
                    shown = os.path.relpath(place)
                    shown = place if shown.startswith(os.pardir) else shown
                    readable(place, *parts)
                    imported = _read_input("" if shown == os.curdir else shown, parts)
                    found[imported.relative] = imported
                    pending.append(imported)
                break
    return [found[relative] for relative in sorted(found, key=lambda name: name.split("/"))]


def imported_by(data: bytes) -> list[list[str]]:
    """Return the names of the modules that a file imports, each split at its dots.

    The result may have false positives. The source is not parsed, because the files must be known
    before the cache lookup.
    """
    lines = (line.split(None, 2) for line in data.split(b"\n") if b"import" in line)
    return [
        line[1].decode("utf-8", "replace").removesuffix(".*").split(".")
        for line in lines
        if len(line) > 1 and line[0] in (b"import", b"from")
    ]


def _path_of(root: str, module: list[str]) -> tuple[str, ...] | None:
    """Return the path components of a module's file below `root`, or None if it is missing.

    For example, `Types.UserId` is in `types/user_id.mpl`.
    """
    parts: tuple[str, ...] = ()
    for at, part in enumerate(module):
        suffix = ".mpl" if at == len(module) - 1 else ""
        try:
            names = sorted(os.listdir(os.path.join(root, *parts)))
        except OSError:
            return None
        wanted = part.lower() + suffix
        same = [name for name in names if name.replace("_", "").lower() == wanted]
        if not same:
            return None
        parts = (*parts, same[0])
    return parts


def _manifest(root: str) -> bytes | None:
    path = os.path.join(root, MANIFEST)
    return _read(readable(root, MANIFEST), path) if os.path.isfile(path) else None


def _package_roots(root: str, manifest: bytes | None) -> list[str]:
    """Return the directories of the packages that a project can import from."""
    installed = _packages(root, *PACKAGES)
    if not may_depend(manifest):
        return installed
    from meshc.manifest.installed import package_roots

    named = package_roots(root)
    return named + [package for package in installed if package not in named]


def may_depend(manifest: bytes | None) -> bool:
    """Return whether a manifest may list dependencies. This cheap test avoids parsing it."""
    return manifest is not None and b"=" in manifest.partition(b"dependencies")[2]


def _packages(root: str, *parts: str) -> list[str]:
    """Return the directories with a manifest at or below `root/parts`, sorted by name."""
    if not os.path.isdir(os.path.join(root, *parts)):
        return []
    directory = readable(root, *parts)
    if os.path.exists(os.path.join(directory, MANIFEST)):
        return [directory]
    try:
        with os.scandir(directory) as entries:
            inside = sorted(e.name for e in entries if e.is_dir(follow_symlinks=False))
    except OSError as error:
        raise ProjectError(f"Failed to read '{directory}': {error.strerror or error}") from None
    return [package for name in inside for package in _packages(directory, name)]


def _modules(root: str) -> list[tuple[str, ...]]:
    """Return the path components of the modules of a project or package, sorted."""
    found = find_files(root, ".mpl", nested_projects=False)
    return [parts for parts in found if not parts[-1].endswith(TEST_SUFFIX)]


def _read_input(root: str, parts: tuple[str, ...]) -> InputFile:
    shown = os.path.join(root, *parts)
    return InputFile("/".join(parts), shown, _read(shown, shown))


def _read(path: str, shown: str) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError as error:
        raise ProjectError(f"Failed to read '{shown}': {error.strerror or error}") from None
