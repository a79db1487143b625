"""The loader, which makes a compiled program importable.

Mesh modules are Python modules in the package `mesh` (`Types.User` is `mesh.types__user`), so
imports, tracebacks and debuggers work as for any Python code. A finder on `sys.meta_path` serves
them from memory. A built program contains ordinary `.pyc` files, which it reads at start-up.

Every program imports this module, so it imports only modules that are already loaded.

`Env.args()` reads `sys.argv`, so code that starts a program must set it to the program's path and
arguments.
"""

import marshal
import os
import sys
from _frozen_importlib import ModuleSpec  # `importlib.machinery` is slower to import.
lazy from collections.abc import Callable, Mapping, Sequence
lazy from importlib.machinery import SourceFileLoader
lazy from types import CodeType, ModuleType
lazy from typing import Any
lazy from zipimport import zipimporter

from meshrt.system import settings
from meshrt.system.run_mode import RUN_MODE
lazy from meshrt.system import log
lazy from meshrt.system.loading.module_aliases import SEPARATOR, alias_code, aliases

type PythonSetup = tuple[str, tuple[str, ...], str, str]
"""A project's directory, or "" in a build, and `[python] path`, `django` and `setup`."""


PACKAGE = "mesh"

NAME_ATTRIBUTE = "__mesh_package__"
"""The attribute of the Python package `mesh` that holds the name from the program's manifest."""

BUILD_ATTRIBUTE = "__mesh_build__"
"""The attribute of the Python package `mesh` that a node sends to each remote REPL session."""

UNTESTED_ATTRIBUTE = "__mesh_untested__"
"""The attribute of the Python package `mesh` that holds the result of `untested_modules`."""

PYTHON_ATTRIBUTE = "__mesh_python__"
"""The attribute of the Python package `mesh` that holds the result of `python_setup`."""

WRAPPERS_ATTRIBUTE = "__mesh_wrappers__"
"""The attribute with a host's name for the package or "", and the input of `compile_wrappers`."""

WRAPPER_ROOT = "mesh_wrapper_root"
"""The placeholder for the name of the package in the names and the source of its modules."""

EVALUATING_LETS: list[None] = []
"""A mutable flag that is non-empty while entities must wait for the top-level `let`s."""

LAZY_GLOBALS: list[Any] = []
"""The program's instances of `lazy_globals.LazyGlobal`, in the order of their definition."""


def declare_client() -> None:
    """Record that a loaded module uses `Node.start_client` or `Node.start_client_from_env`."""
    RUN_MODE.can_start_client = True


def declare_server() -> None:
    """Record that a loaded module starts an HTTP server, a WebSocket server or a node."""
    RUN_MODE.can_serve = True
    RUN_MODE.report_can_serve()


class ProgramFinder:
    """A finder and loader for the code objects of one program.

    It serves the modules in `mesh`, and any wrapper modules through which Python code calls them.
    It also serves their aliases (`module_aliases`). Every module is a package, because
    `types.mpl` may exist alongside `types/user.mpl`. A directory without a corresponding file is an
    empty package.
    """

    def __init__(self, codes: Mapping[str, CodeType]) -> None:
        self._codes: dict[str, CodeType] = {}
        self._packages = {PACKAGE}
        self.roots = {PACKAGE}
        self.has_sources = True
        self.is_of_repl = False
        self.package_directories: Sequence[str] = ()
        self.add(codes)

    def add(self, codes: Mapping[str, CodeType]) -> None:
        """Add modules, replacing any that have the same names."""
        self._codes.update(codes)
        for name in codes:
            parts = name.split(".")
            self._packages.update(".".join(parts[:n]) for n in range(1, len(parts)))
            self.roots.add(parts[0])

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Return the spec for a module of the program, or None for any other module."""
        code = self._codes.get(name)
        if code is None and name not in self._packages and self._alias(name) is None:
            return None
        origin = code.co_filename if code is not None else None
        spec = ModuleSpec(name, self, origin=origin, is_package=True)  # type: ignore[arg-type]
        # Set `__file__` to the Mesh source, for debuggers and crash reports.
        spec.has_location = self.has_sources and origin is not None
        return spec

    def create_module(self, spec: ModuleSpec) -> ModuleType | None:
        """Return None to request the default module object."""
        return None

    def get_code(self, name: str) -> CodeType | None:
        """Return the code object of a module, like `importlib.abc.InspectLoader.get_code`."""
        return self._codes.get(name) or self._alias(name)

    def _alias(self, name: str) -> CodeType | None:
        """Return the code of an alias, or of a directory of aliases. Otherwise return None."""
        if not name.startswith(f"{PACKAGE}."):
            return None
        # `from mesh.a.b import c` asks for `mesh.a__b.c`.
        name = name.replace(SEPARATOR, ".")
        targets = aliases(self._codes)
        if name in targets:
            return alias_code(targets[name])
        is_directory = any(alias.startswith(f"{name}.") for alias in targets)
        return compile("", "<package>", "exec") if is_directory else None

    def exec_module(self, module: ModuleType) -> None:
        """Execute the code of `module`, if it has any."""
        code = self.get_code(module.__name__)
        if code is not None:
            exec(code, module.__dict__)


def program_finder() -> ProgramFinder:
    """Return the finder of the installed program."""
    return next(f for f in sys.meta_path if isinstance(f, ProgramFinder) and not f.is_of_repl)


def compile_wrappers(sources: Mapping[str, str], package: str) -> dict[str, CodeType]:
    """Compile the modules through which Python calls a program, as the package `package`."""
    codes = {}
    for module, source in sources.items():
        name = module.replace(WRAPPER_ROOT, package)
        text = source.replace(WRAPPER_ROOT, package)
        codes[name] = compile(text, f"<{name}>", "exec", dont_inherit=True)
    return codes


def install(codes: Mapping[str, CodeType]) -> ProgramFinder:
    """Make the modules in `codes` (Python name to code) importable.

    Replaces a program installed earlier."""
    roots = {PACKAGE}
    for finder in [f for f in sys.meta_path if isinstance(f, ProgramFinder)]:
        sys.meta_path.remove(finder)
        roots |= finder.roots
    for name in [name for name in sys.modules if name.partition(".")[0] in roots]:
        del sys.modules[name]
    RUN_MODE.can_serve = RUN_MODE.can_start_client = False
    LAZY_GLOBALS.clear()
    finder = ProgramFinder(codes)
    sys.meta_path.insert(0, finder)
    return finder


def install_built(main: str, paths: Mapping[str, str], packages: Sequence[str] = ()) -> None:
    """Read all modules of a built program, because a deployment may replace it while it runs.

    `main` is the path of `__main__.py`, in the executable or in an unpacked build. `paths` maps
    each module to its `.pyc` file, relative to the directory of `main`. `packages` are the
    directories of the program's dependencies, relative to that of the executable.
    """
    root, read = os.path.dirname(main), _reader(main)
    # The header of a `.pyc` file has 16 bytes (PEP 552).
    codes = {name: marshal.loads(read(f"{root}/{path}")[16:]) for name, path in paths.items()}
    finder = install(codes)
    finder.has_sources = False
    RUN_MODE.is_built = True
    finder.package_directories = packages


def reload_built(main: str) -> bool:
    """Install the build that now has the path `main`. Otherwise report why, and return False."""
    try:
        # Under another name than `__main__`, the script checks the versions and calls
        # `install_built`, but does not start the program.
        exec(_reader(main)(main), {"__file__": main, "__name__": "reloaded"})
    except (Exception, SystemExit) as error:
        log.report(
            "error", "mesh.launcher", f"{os.path.dirname(main)}: {error}", prefix="[launcher] "
        )
        return False
    return True


def _reader(main: str) -> Callable[[str], bytes]:
    """Return a function that reads the current files of a build, whose script is `main`."""
    if os.path.isfile(root := os.path.dirname(main)):
        archive = zipimporter(root)
        archive.invalidate_caches()
        return archive.get_data
    return SourceFileLoader("__main__", main).get_data


def package_name() -> str:
    """Return `[package].name` from the `mesh.toml` of the running application.

    The result is "" for a program without a manifest, in the REPL, and before the first module of
    the program is imported. It is never the name of a dependency.
    """
    return getattr(sys.modules.get(PACKAGE), NAME_ATTRIBUTE, "")


def python_setup() -> PythonSetup | None:
    """Return the `[python]` settings of the running application, if it has any that apply."""
    return getattr(sys.modules.get(PACKAGE), PYTHON_ATTRIBUTE, None)


def untested_modules() -> Sequence[str]:
    """Return the Python names of the modules that the running test file does not import.

    A test loads all modules of its project. The result is empty for any other program.
    """
    return getattr(sys.modules.get(PACKAGE), UNTESTED_ATTRIBUTE, ())


def start_logging() -> None:
    """Prepare logging for a Mesh program."""
    RUN_MODE.is_standalone = True
    if settings.is_json():
        # Python modules can warn or log while the program imports them.
        log.configure()
