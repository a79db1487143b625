"""Resolution of dotted Python names.

The project's own modules are found too. Its directory is on the module path after the standard
library and before installed packages, so a file called `random.py` shadows nothing.
"""

import builtins
import os
import sys
from _thread import RLock
from importlib import import_module
from importlib.machinery import all_suffixes
from importlib.util import module_from_spec
lazy from collections.abc import Callable, Sequence
lazy from functools import cache
lazy from types import ModuleType
lazy from typing import Any, Final

from meshrt.python.exception_mapping import text_with_advice
from meshrt.python.imports.decimal_context import SharedDecimalChanges
from meshrt.python.imports.module_path import add_project
from meshrt.system.connect_policy import CONNECT_POLICY
from meshrt.system.loading.loader import (
    PACKAGE,
    WRAPPERS_ATTRIBUTE,
    ProgramFinder,
    package_name,
    program_finder,
    python_setup,
)
from meshrt.system.ownership import is_trusted_owner
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import DJANGO_DATABASES
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.lazy_globals import LazyGlobal, LazyLet
lazy from meshrt.python.calls.awaitables import awaited, is_awaitable
lazy from meshrt.python.calls.django_support import guard_databases, set_up
lazy from meshrt.python.hosting.inbound_calls import in_process
lazy from meshrt.python.imports.project_package import offer

_setting_up: Final = RLock()
_finished_setups: Final[set[str]] = set()


def package(dotted: str) -> Any:
    """Return the object with the given dotted name. Compiled modules call this.

    The first component is a module. Each further component is an attribute or, failing that, a
    submodule. Panics if the name cannot be resolved.
    """
    importer = sys._getframe(1).f_globals
    _find_project(importer, dotted.partition(".")[0])
    # A worker imports only the packages of its calls, which use `deferred_package`.
    return placeholder(dotted) if RUN_MODE.is_python_worker else _resolve(importer, dotted)


def lazy_package(dotted: str) -> Callable[[], Any]:
    """Return a function that returns `package(dotted)`. Its first call imports the package."""
    importer = sys._getframe(1).f_globals
    _find_project(importer, dotted.partition(".")[0])
    return LazyGlobal(lambda: (_resolve(importer, dotted),)).reader(0)


def import_packages(importer: dict[str, Any], packages: Sequence[str]) -> None:
    """Resolve dotted names for the module with the globals `importer`. Panics if that fails."""
    for dotted in packages:
        _resolve(importer, dotted)


def deferred_package(dotted: str) -> Callable[[], Any]:
    """Return a function like that of `lazy_package`, for a package that a node may never need."""
    importer = sys._getframe(1).f_globals
    _find_project(importer, dotted.partition(".")[0])

    @cache
    def read() -> Any:
        if RUN_MODE.is_simulated and dotted.partition(".")[0] not in sys.stdlib_module_names:
            # A machine starts without `__mesh_imports__`.
            run_setup()
        return _resolve(importer, dotted)

    # `meshrt.sim.code.linking` resolves the name again for another build.
    vars(read)["mesh_python_name"] = dotted
    # An import in the middle of a simulation would use its clock and its random numbers.
    if RUN_MODE.is_simulated and not setup_name():
        read()
    return read


def setup_name() -> str:
    """Return the value of `[python] setup`, or ""."""
    setup = python_setup()
    return "" if setup is None else setup[3]


def _find_setup() -> Callable[[], object] | None:
    """Import the function that `[python] setup` names, if there is one. Panics if that fails."""
    if not (dotted := setup_name()):
        return None
    importer = vars(sys.modules[PACKAGE])
    _find_project(importer, dotted.partition(".")[0])
    try:
        function: Callable[[], object] = _resolve(importer, dotted)
    except Panic as failure:
        raise _setup_failure(failure.message) from failure.__cause__
    if not callable(function):
        raise _setup_failure("it is not a function")
    return function


def run_setup() -> None:
    """Call the function of `[python] setup`, unless a call has succeeded. Panics if it fails."""
    with _setting_up:
        if setup_name() in _finished_setups or (function := _find_setup()) is None:
            return
        try:
            with SharedDecimalChanges():
                result = function()
            if is_awaitable(result):
                awaited(_finish_setup(result))
        except (Exception, SystemExit) as failure:
            raise _setup_failure(text_with_advice(failure)) from failure
        _finished_setups.add(setup_name())


async def _finish_setup(awaitable: Any) -> Any:
    with SharedDecimalChanges():
        return await awaitable


def _setup_failure(text: str) -> Panic:
    return Panic(f"`{setup_name()}`, the `[python] setup` of mesh.toml, failed: {text}")


def declared_class(dotted: str, module: str) -> Any:
    """Import the class that a type of the compiled `module` names. Panics if that fails."""
    first = dotted.partition(".")[0]
    importer = getattr(sys.modules.get(module), "__dict__", {})
    if hasattr(builtins, first):
        dotted = f"builtins.{dotted}"
    elif first not in sys.modules:
        _find_project(importer, first)
    return _import(importer, dotted)


def lazy_classes(module: str, classes: dict[str, str]) -> Callable[[str], Any]:
    """Return the `__getattr__` of the wrapper of `module`, which imports its bound `classes`."""
    wrapper = sys._getframe(1).f_globals["__name__"]

    def find(name: str) -> Any:
        if name not in classes:
            raise AttributeError(f"module {wrapper!r} has no attribute {name!r}")
        return declared_class(classes[name], module)

    return find


def _resolve(importer: dict[str, Any], dotted: str) -> Any:
    with SharedDecimalChanges():
        return _import(importer, dotted)


def _import(importer: dict[str, Any], dotted: str) -> Any:
    first, *rest = dotted.split(".")
    target: Any = _module(importer, first)
    path = first
    for part in rest:
        path = f"{path}.{part}"
        try:
            target = getattr(target, part)
        except AttributeError:
            try:
                target = import_module(path)
            except Exception as failure:
                missing = failure.name if isinstance(failure, ModuleNotFoundError) else None
                if missing is None or not f"{path}.".startswith(f"{missing}."):
                    raise Panic(f"cannot import `{path}`: {text_with_advice(failure)}") from failure
                before = path.rpartition(".")[0]
                raise Panic(f"`{before}` has no `{part}`") from None
    return target


class _Placeholder(type):
    def __getattr__(cls, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return placeholder(name)


def placeholder(dotted: str) -> Any:
    """Replace `package` in a build that only replays workflows, whose bodies run no Python code.

    The result and its attributes are classes, because a module puts those into its dispatch tables.
    """
    return _Placeholder(dotted, (), {})


def load_program(modules: Sequence[str]) -> None:
    """Import a program for a Python host, without evaluating its top-level `let`s.

    `modules` are Python names, with dependencies first."""
    RUN_MODE.is_hosted = True
    LazyLet.run_in_process = _run_in_process
    __import__(PACKAGE)
    if setup_name():
        # A host that executes steps evaluates all globals first, and a client does not.
        LazyGlobal(lambda: (run_setup(),))  # type: ignore[func-returns-value]
    for name in modules:
        __import__(name)


def _run_in_process(function: Callable[[], Any]) -> Any:
    """Call `function` in a new process for Mesh code in a thread, and re-raise its panic."""

    @preemptible_in_callback
    def attempt() -> Any:
        try:
            return function()
        except Panic as failure:
            return failure

    result = in_process(lambda value: value, attempt)
    if isinstance(result, Panic):
        raise result
    return result


def import_wrappers(names: Sequence[str]) -> None:
    """Import wrapper modules in the order of `names`, which has dependencies first.

    Python would execute a package before its submodules, although it may depend on them. It would
    also overwrite a function of the package with a submodule of the same name.
    """
    finder = program_finder()

    importing = RLock()

    def wait_for(module: ModuleType, attribute: str) -> Any:
        # Python does not make other threads wait for a module that it is not importing itself.
        with importing:
            return object.__getattribute__(module, attribute)

    def create(name: str) -> ModuleType:
        if name not in sys.modules:
            spec = finder.find_spec(name)
            assert spec is not None
            module = module_from_spec(spec)
            vars(module)["__getattr__"] = lambda attribute: wait_for(module, attribute)
            sys.modules[name] = module
            package, _, attribute = name.rpartition(".")
            vars(create(package)).setdefault(attribute, sys.modules[name])
        return sys.modules[name]

    with importing:
        for name in names:
            finder.exec_module(create(name))
            vars(sys.modules[name]).pop("__getattr__", None)


def _module(importer: dict[str, Any], name: str) -> Any:
    if hasattr(sys.modules.get(PACKAGE), WRAPPERS_ATTRIBUTE):
        offer(package_name())
    setup = python_setup()
    try:
        if setup is not None and setup[2] and name not in sys.stdlib_module_names:
            set_up(setup[2])
        elif not RUN_MODE.is_simulated and (
            DJANGO_DATABASES.is_set() or CONNECT_POLICY.mode == "ignore"
        ):
            # In a test, even the module's top-level code must not reach a real database.
            guard_databases()
        module = import_module(name)
        if "django" in sys.modules:
            # Without `[python] django`, the module may set up Django itself.
            guard_databases()
        return module
    except ModuleNotFoundError as error:
        text = f"there is no Python package `{error.name}` in {sys.prefix}"
        loader = importer.get("__loader__")
        if isinstance(loader, ProgramFinder) and not (loader.has_sources or RUN_MODE.is_hosted):
            text += (
                ". A built program does not contain the project's Python files. If this is one of "
                f"them, copy it beside the program, into {_program_directory()}"
            )
        elif _has_any(os.curdir, _file_names(error.name or name)):
            text += ". It is in the current directory, so add that to `[python] path` in mesh.toml"
        raise Panic(text) from None
    except Exception as failure:
        raise Panic(f"cannot import `{name}`: {text_with_advice(failure)}") from failure


def _file_names(module: str) -> list[str]:
    """Return the names that the file or the directory of a top-level module can have."""
    return [module, *(module + suffix for suffix in all_suffixes())]


def _program_directory() -> str:
    return os.path.dirname(os.path.abspath(sys.argv[0]))


def _built_project_directory() -> str:
    """Return the directory of the executable, or the project of `python target/NAME`."""
    directory = _program_directory()
    is_unpacked = os.path.basename(directory) == "target" and os.path.isdir(sys.argv[0])
    return os.path.dirname(directory) if is_unpacked else directory


def _find_project(module: dict[str, Any], top_module: str) -> None:
    """Put the directory of an emitted module's project on the module path.

    A built program uses the directory of its runnable file, and those of its dependencies. A
    directory that is not a project may hold unrelated files, so it is added only if it has the
    top-level module `top_module`.
    """
    file: str = module.get("__file__") or ""
    if file.endswith(".mpl"):
        root = os.path.dirname(os.path.abspath(file))
        # A `main.mpl` that is not the entry file is named `Main.Main`, but is in the root.
        if module["__mesh__"] != "Main.Main" or os.path.basename(root).lower() == "main":
            directories = module["__mesh__"].split(".")[:-1]
            # The `pricing` of `pricing.Utils` is the module's package, and not a directory.
            for _ in (name for name in directories if not name[:1].islower() and name[:1] != "_"):
                root = os.path.dirname(root)
    else:
        root = _program_directory()
    names = [] if top_module in sys.stdlib_module_names else _file_names(top_module)
    if root not in sys.path and _has_any(root, ["mesh.toml", "main.mpl", *names]):
        add_project(root)
    loader = module.get("__loader__")
    for relative in loader.package_directories if isinstance(loader, ProgramFinder) else ():
        package = os.path.realpath(os.path.join(root, relative))
        # Another user may have created a path such as `../money` on this machine.
        if _has_any(package, names) and _is_trusted(package, root):
            add_project(package)
    # `root` is of no use here, because `module` may belong to a dependency or to the REPL.
    # A Python program that imports the modules of a build sets up its own module path.
    if (setup := python_setup()) is not None and (setup[0] or RUN_MODE.is_standalone):
        add_directories(os.path.abspath(setup[0] or _built_project_directory()), setup[1])


def add_directories(root: str, path: Sequence[str]) -> None:
    """Put the project `root` and the directories of its `[python] path` on the module path."""
    if not os.path.isdir(root):
        return
    add_project(root)
    for relative in path:
        directory = os.path.realpath(os.path.join(root, relative))
        if os.path.isdir(directory) and _is_trusted(directory, root):
            add_project(directory)


def _has_any(directory: str, names: list[str]) -> bool:
    return any(os.path.exists(os.path.join(directory, name)) for name in names)


def _is_trusted(package: str, root: str) -> bool:
    """Return whether a directory belongs to the current user, to root or to the owner of `root`."""
    status = os.stat(package)
    return is_trusted_owner(status) or status.st_uid == os.stat(root).st_uid
