"""Modules that are added to a running program, or replaced in it.

A module that comes again with other code, since something new that calls it has to wait, say, is
run again, but keeps its types and the values of its `let`s: values that exist stay what they are.
Actors go on with the code that they were started with. A module whose text has changed is
`renewed`: it keeps nothing.
"""

from __future__ import annotations

import sys
from collections.abc import Collection, Mapping
from types import CodeType, FunctionType, ModuleType
from typing import Any

from meshrt.loader import PACKAGE, ProgramFinder
from meshrt.values import TYPES

_PREFIX = PACKAGE + "."


class Modules:
    """The modules that a session has put into this program."""

    def __init__(self) -> None:
        self._codes: dict[str, CodeType] = {}
        self._finder = ProgramFinder({})
        sys.meta_path.insert(0, self._finder)

    def close(self) -> None:
        """Nothing more will come. What has come stays with those that use it."""
        if self._finder in sys.meta_path:
            sys.meta_path.remove(self._finder)

    def load(self, codes: Mapping[str, CodeType], renewed: Collection[str] = ()) -> list[str]:
        """Run the modules that are new or have changed, and those that import them. `codes` has all
        of the program, dependencies first. Gives the names of those that were run and keep
        nothing."""
        changed: set[str] = set()
        fresh: list[str] = []
        self._finder.add(codes)
        for name, code in codes.items():
            known = self._codes.get(name) or _loaded_code(name)
            if known == code and name not in renewed and changed.isdisjoint(code.co_names):
                continue
            self._codes[name] = code
            changed.add(name)
            before = sys.modules.pop(name, None)
            if before is None or name in renewed:
                fresh.append(name)
                __import__(name)
            else:
                _run_again(name, before)
        return fresh


def _loaded_code(name: str) -> CodeType | None:
    """The code of a module that the program had before, if it can be told."""
    module = sys.modules.get(name)
    loader: Any = getattr(getattr(module, "__spec__", None), "loader", None)
    if not hasattr(loader, "get_code"):
        return None
    code: CodeType | None = loader.get_code(name)
    return code


def _run_again(name: str, before: ModuleType) -> None:
    known = dict(TYPES)
    __import__(name)
    TYPES.update(known)
    names = sys.modules[name].__dict__
    for key, value in before.__dict__.items():
        if not key.startswith("__") and not isinstance(value, FunctionType | ModuleType):
            names[key] = value


def initialise(name: str) -> Any:
    """Give the top-level `let`s of a module their values."""
    make = sys.modules[name].__dict__.get("__mesh_init__")
    return make() if make is not None else None
