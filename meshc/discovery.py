"""Source file discovery: finds and reads the files of a program.

A project is a directory, and consists of all `*.mpl` files below it, sorted by path components.
Hidden names, test files and their support files, `target` directories and nested projects
(directories with their own `mesh.toml`) are excluded. The project's files are followed by those of
the packages that the manifest lists or that are installed in `.mesh/packages`. A single `.mpl` file
is also a program, together with the modules that it imports from the enclosing project.

A package's module has the same name in every program, because that name is also on the wire and in
stores. Only if another package or the project has the name too is it qualified: `pricing.Utils`.

All inputs of a compilation are read here, once, so that the cache key can be computed from their
bytes. A warm start runs this module, so it imports only modules that the interpreter has already
loaded.
"""

import os
lazy import re
lazy from copy import copy

from meshc import MANIFEST as MANIFEST
from meshc import PACKAGES
from meshc import ProjectError as ProjectError
from meshc.confinement import find_files, readable, relative_path
from meshrt.system.decoding import decode_lines
from meshrt.system.ownership import is_trusted_owner
lazy from meshc.manifest.graph import dependency_names
lazy from meshc.manifest.installed import package_directories

MAIN = ("main.mpl",)
TEST_SUFFIX = ".test.mpl"
SUPPORT_SUFFIX = ".test-support.mpl"

PACKAGE_SEPARATOR = "//"
"""The separator in a path that is qualified by its package. No real path contains it."""

UNREACHABLE = 3
"""The `distance` of a package that the importer does not depend on."""


class Package:
    """A package that the project depends on.

    Attributes:
        name: Its name as an identifier that never begins with a capital letter.
        root: Its directory.
        is_direct: Whether the project's manifest lists it.
        dependencies: The names of the packages that its manifest lists.
        indirect: The names of the other packages that it can import from.
    """

    __slots__ = ("dependencies", "indirect", "is_direct", "name", "root")

    def __init__(self, name: str, root: str) -> None:
        self.name = name
        self.root = root
        self.is_direct = False
        self.dependencies: list[str] = []
        self.indirect: list[str] = []


def distance(importer: Package | None, provider: Package | None) -> int:
    """Return 0 for the same package, 1 for a direct and 2 for an indirect dependency.

    None is the project. The result is UNREACHABLE if `importer` does not depend on `provider`.
    """
    if provider is None:
        return 0 if importer is None else UNREACHABLE
    if importer is None:
        return 1 if provider.is_direct else 2
    for steps, names in enumerate(([importer.name], importer.dependencies, importer.indirect)):
        if provider.name in names:
            return steps
    return UNREACHABLE


def module_name(relative: str) -> str:
    """Return the Mesh module name for the `/`-separated path `relative`.

    Each component is converted to PascalCase by splitting it at `_` and capitalizing the first
    character of each word. For example, `types/user_id.mpl` becomes `Types.UserId`, and
    `pricing//utils.mpl` becomes `pricing.Utils`. A test support file has its module's name.
    """
    package, _, path = relative.removesuffix(SUPPORT_SUFFIX).rpartition(PACKAGE_SEPARATOR)
    name = ".".join(map(pascal_case, path.removesuffix(".mpl").split("/")))
    return f"{package}.{name}" if package else name


def pascal_case(part: str) -> str:
    """Convert a name such as `tax_rate` to `TaxRate`."""
    return "".join(word[:1].upper() + word[1:] for word in part.split("_"))


class InputFile:
    """One source file.

    Attributes:
        relative: The path within its project or package, with `/` as the separator. It is unique in
            a program (see `with_package_prefix`).
        display_path: The path to display in messages.
        data: The file's contents.
        package: The package that contains it, or None for a file of the project.
    """

    __slots__ = ("data", "display_path", "package", "relative")

    def __init__(
        self, relative: str, display_path: str, data: bytes, package: Package | None = None
    ) -> None:
        self.relative = relative
        self.display_path = display_path
        self.data = data
        self.package = package

    def with_package_prefix(self) -> InputFile:
        """Return a package's file with the package's name in its path. Return any other as is."""
        if self.package is None or PACKAGE_SEPARATOR in self.relative:
            return self
        file = copy(self)
        file.relative = f"{self.package.name}{PACKAGE_SEPARATOR}{self.relative}"
        return file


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
        files = [read_input(path, parts) for parts in _modules(path)]
        manifest = _manifest(path)
        for package in _packages_of(path, manifest) if packages else ():
            paths = (parts for parts in _modules(package.root) if parts != MAIN)
            files += [read_input(package.root, parts, package) for parts in paths]
        if files and files[-1].package is not None:
            files = with_unique_names(files)
        return Inputs(path, False, manifest, files)
    if not os.path.exists(path):
        kind = "File" if path.endswith(".mpl") else "Project directory"
        raise ProjectError(f"{kind} '{path}' does not exist")
    if not path.endswith(".mpl"):
        raise ProjectError(f"'{path}' is not a directory or a .mpl file")
    if path.endswith(SUPPORT_SUFFIX):
        raise ProjectError(
            f"'{path}' is a test support file; use `meshc test` or `meshc check --tests` on its "
            "project"
        )
    file = InputFile(os.path.basename(path), path, read_file(path, path))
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


def add_library_entry(inputs: Inputs) -> bool:
    """Add an empty entry file to a library, and return whether the project is one.

    A library has a manifest and modules, but no entry point.
    """
    manifest = inputs.manifest
    is_library = (
        manifest is not None
        and b"entrypoint" not in manifest
        and bool(inputs.files)
        and all(file.relative != MAIN[0] for file in inputs.files)
    )
    if is_library:
        inputs.files.append(InputFile(MAIN[0], MAIN[0], b""))
    return is_library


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
        return all(
            is_trusted_owner(status) or status.st_uid == os.stat(start).st_uid
            for status in statuses
        )
    except OSError:
        return False


def with_unique_names(files: list[InputFile]) -> list[InputFile]:
    """Qualify each file of a package whose module name another package or the project has too."""
    names = [module_name(file.relative) for file in files]
    owners: dict[str, set[Package | None]] = {}
    for name, file in zip(names, files, strict=True):
        owners.setdefault(name, set()).add(file.package)
    return [
        file.with_package_prefix() if len(owners[name]) > 1 else file
        for name, file in zip(names, files, strict=True)
    ]


def _with_imports(root: str, file: InputFile) -> list[InputFile]:
    """Return `file` and its transitive imports from the project at `root`.

    The files have the same paths as in the whole project.
    """
    places: dict[Package | None, str] = {None: root}
    places.update((package, package.root) for package in _packages_of(root, _manifest(root)))
    files = [file]
    seen: set[tuple[Package | None, str]] = {(None, file.relative)}
    public_blocks: dict[Package | None, dict[str, tuple[str, ...]]] = {}
    for importer in files:
        for module in imported_by(importer.data):
            named = [package for package in places if package and package.name == module[0]]
            paths = {
                package: parts
                for package, place in places.items()
                if (parts := _path_of(place, module[len(named) :]))
                and not (package and parts == MAIN)
            }
            name = ".".join(module[len(named) :])
            if not paths and name not in _blocks_in(importer.data, ""):
                public_blocks = public_blocks or {p: _public_blocks(places[p], p) for p in places}
                paths = {p: blocks[name] for p, blocks in public_blocks.items() if name in blocks}
            steps = {package: distance(importer.package, package) for package in paths}
            for package, parts in paths.items():
                is_imported = package in named if named else steps[package] == min(steps.values())
                if is_imported and (package, "/".join(parts)) not in seen:
                    seen.add((package, "/".join(parts)))
                    display_root = relative_path(places[package])
                    display_root = (
                        places[package] if display_root.startswith(os.pardir) else display_root
                    )
                    readable(places[package], *parts)
                    imported = read_input(
                        "" if display_root == os.curdir else display_root, parts, package
                    )
                    files.append(imported.with_package_prefix() if len(paths) > 1 else imported)
    return sorted(files, key=lambda imported: imported.relative.split("/"))


def _public_blocks(root: str, package: Package | None) -> dict[str, tuple[str, ...]]:
    """Return the path components of the file of each `pub module` below `root`, by its name."""
    try:
        return {
            name: parts
            for parts in _modules(root)
            if not (package and parts == MAIN)
            for name in _blocks_in(read_input(root, parts).data, r"pub\s+")
        }
    except ProjectError:
        # The import may be that of a standard library module, which needs no other file.
        return {}


def _blocks_in(data: bytes, prefix: str) -> list[str]:
    """Return the names of a file's module blocks that follow the regular expression `prefix`.

    Like `imported_by`, this can have false positives.
    """
    if b"module" not in data:
        return []
    return re.findall(rf"\b{prefix}module\s+([\w.]+)\s+do\b", decode_lines(data, "replace"))


def imported_by(data: bytes) -> list[list[str]]:
    """Return the names of the modules that a file imports, each split at its dots.

    The result may have false positives. The source is not parsed, because the files must be known
    before the cache lookup.
    """
    text = decode_lines(data, "replace")
    lines = (line.split(None, 2) for line in text.split("\n") if "import" in line)
    return [
        line[1].removesuffix(".*").split(".")
        for line in lines
        if len(line) > 1 and line[0] in ("import", "from")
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
        same = [name for name in names if pascal_case(name) == part + suffix]
        if not same:
            return None
        parts = (*parts, same[0])
    return parts


def _manifest(root: str) -> bytes | None:
    path = os.path.join(root, MANIFEST)
    return read_file(readable(root, MANIFEST), path) if os.path.isfile(path) else None


def _packages_of(root: str, manifest: bytes | None) -> list[Package]:
    """Return the packages of a project: those of its manifest, then other installed ones."""
    installed = _packages(root, *PACKAGES)
    listed: dict[str, Package] = {}
    if may_depend(manifest):
        for name, directory in package_directories(root).items():
            listed[name] = _new_package(name, directory, [*listed.values()])
        direct = dependency_names(root)
        edges = {name: dependency_names(package.root) for name, package in listed.items()}
        for name, package in listed.items():
            package.is_direct = name in direct
            reached = [*edges[name]]
            for dependency in reached:
                reached += [other for other in edges[dependency] if other not in reached]
            names = [listed[dependency].name for dependency in reached]
            package.dependencies = names[: len(edges[name])]
            package.indirect = names[len(edges[name]) :]
    packages = [*listed.values()]
    for directory in installed:
        if all(package.root != directory for package in listed.values()):
            name = os.path.basename(directory).partition("@")[0]
            packages.append(_new_package(name, directory, packages))
    for package in packages[len(listed) :]:
        # The dependencies of a package that no manifest lists have not been resolved.
        package.indirect = [other.name for other in packages]
    return packages


def _new_package(name: str, root: str, others: list[Package]) -> Package:
    """Return a package whose name is an identifier that differs from those of `others`."""
    name = "".join(c if c.isascii() and c.isalnum() else "_" for c in name.lower())
    name = name if name[:1].isalpha() else f"_{name}"
    while any(other.name == name for other in others):
        name += "_"
    return Package(name, root)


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
    files = find_files(root, ".mpl", nested_projects=False)
    return [parts for parts in files if not parts[-1].endswith((TEST_SUFFIX, SUPPORT_SUFFIX))]


def read_input(root: str, parts: tuple[str, ...], package: Package | None = None) -> InputFile:
    """Read the file with the path components `parts` below `root`. Raises ProjectError."""
    display_path = os.path.join(root, *parts)
    return InputFile("/".join(parts), display_path, read_file(display_path, display_path), package)


def read_file(path: str, display_path: str) -> bytes:
    """Return the contents of a file. Raises ProjectError, which names `display_path`."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError as error:
        raise ProjectError(f"Failed to read '{display_path}': {error.strerror or error}") from None
