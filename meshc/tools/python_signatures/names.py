"""Resolution of dotted names, and of the names in string annotations and stub files."""

import ast
import builtins
import inspect
import os
import re
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from types import LazyImportType
from typing import Any

from meshc.diagnostics.suggest import suggest


class Missing(Exception):
    """A name cannot be resolved. Unless `is_certain`, it may exist where the program runs."""

    def __init__(self, message: str, *, is_certain: bool = False) -> None:
        super().__init__(message)
        self.is_certain = is_certain


class Finder:
    """Resolver of dotted names. It passes each module's name to `before_import`."""

    def __init__(self, before_import: Callable[[str], None]) -> None:
        self._before_import = before_import
        self._failures: dict[str, Missing] = {}

    def find(self, dotted: str) -> Any:
        """Resolve a name as a running program does. Raises `Missing`.

        Returns None for a variable that the module assigns later, and for its attributes.
        """
        path, _, name = dotted.rpartition(".")
        if not path:
            return getattr(builtins, name) if hasattr(builtins, name) else self._import(name)
        owner = self.find(path)
        is_module = inspect.ismodule(owner)
        if owner is None or (is_module and name in _reassigned_names(owner)):
            return None
        try:
            return getattr(owner, name)
        except AttributeError:
            if name in getattr(owner, "__annotations__", ()):
                return None
        except Exception:
            # A lazy object, such as a client without its API key, is not configured here.
            return None
        if hasattr(owner, "__path__") and find_spec(dotted):
            return self._import(dotted)
        closest = suggest(name, dir(owner))
        advice = f"; did you mean `{closest}`?" if closest else ""
        raise Missing(f"`{path}` has no `{name}`{advice}", is_certain=is_module)

    def find_class(self, dotted: str) -> type | None:
        """Return the class with a dotted name, or None if there is none."""
        with suppress(Missing):
            if dotted and isinstance(target := self.find(dotted), type):
                return target
        return None

    def _import(self, name: str) -> Any:
        if name not in self._failures:
            try:
                self._before_import(name)
                return import_module(name)
            except ModuleNotFoundError as error:
                message = f"the Python package `{error.name}` is not installed in {sys.prefix}"
            except BaseException as error:
                message = f"cannot import `{name}`: {type(error).__name__}: {error}"
            self._failures[name] = Missing(message)
        raise self._failures[name]


def _source(module: Any) -> str:
    try:
        return inspect.getsource(module)
    except OSError, TypeError:
        return ""


@cache
def _reassigned_names(module: Any) -> list[str]:
    statements = re.findall(r"(?m)^[ \t]+global (\w+(?:, *\w+)*) *(?:#.*)?$", _source(module))
    return re.findall(r"\w+", " ".join(statements))


class Scope(dict[str, Any]):
    """The names of a module as a type checker sees them. An unresolvable name is `Any`.

    `statements` are those that Python has not executed. Each runs when its name is first needed.
    """

    def __init__(self, module: str, statements: list[ast.stmt]) -> None:
        self.globals = vars(sys.modules.get(module, builtins))
        self.statements = statements

    def __missing__(self, name: str) -> Any:
        # This also ends the recursion of an alias that refers to itself.
        self[name] = self.globals.get(name, getattr(builtins, name, Any))
        if isinstance(self[name], LazyImportType):
            lazy_import, self[name] = self[name], Any
            with suppress(Exception, SystemExit):
                self[name] = lazy_import.resolve()
        for statement in self.statements:
            if definition := _definitions(statement).get(name):
                with suppress(Exception, SystemExit):
                    exec(ast.unparse(definition), dict(self.globals), self)
        if inspect.ismodule(self[name]):
            self[name] = _ModuleView(self[name])
        return self[name]


class _ModuleView:
    """A module in an annotation, whose attributes include those that only type checkers see."""

    def __init__(self, module: Any) -> None:
        self.__module = module

    def __getattr__(self, name: str) -> Any:
        return getattr(self.__module, name, None) or scope_of(self.__module.__name__)[name]


def _definitions(statement: ast.stmt) -> dict[str, ast.stmt]:
    """Split a statement by the names that it binds, so that one failed import spares the others."""
    match statement:
        case ast.Import(names):
            return {n.asname or n.name.partition(".")[0]: ast.Import([n]) for n in names}
        case ast.ImportFrom(module, names, level):
            return {n.asname or n.name: ast.ImportFrom(module, [n], level) for n in names}
        case ast.Assign(targets=[ast.Name(id=name)]) | ast.AnnAssign(target=ast.Name(id=name)):
            return {name: statement}
    return {}


@cache
def scope_of(module: str) -> Scope:
    """Return the names of an imported module, including those under `if TYPE_CHECKING:`."""
    source = _source(sys.modules.get(module))
    statements = []
    for block in ast.parse(source).body if "TYPE_CHECKING" in source else ():
        if isinstance(block, ast.If) and re.fullmatch(r"\S*TYPE_CHECKING", ast.unparse(block.test)):
            statements += block.body
    return Scope(module, statements)


@cache
def stub_scope_of(module: str) -> Scope:
    """Return the names and statements of a module's `.pyi` file, if it has one."""
    for path in _stub_files(module):
        with suppress(OSError, SyntaxError), open(path, "rb") as file:
            scope = Scope(module, ast.parse(file.read()).body)
            # These aliases of typeshed cannot be imported.
            scope.update(StrPath=str, StrOrBytesPath=str)
            return scope
    return Scope(module, [])


def _stub_files(module: str) -> Iterator[str]:
    package, *rest = module.split(".")
    names = package, f"{package}-stubs", os.path.join("mypy", "typeshed", "stdlib", package)
    for base in (os.path.join(path, name, *rest) for name in names for path in sys.path):
        yield f"{base}.pyi"
        yield os.path.join(base, "__init__.pyi")
