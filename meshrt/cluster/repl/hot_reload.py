"""Hot code loading: adding a session's modules to a running program, and replacing them.

A module's compiled code can change without a change to its source, for example when a new caller
needs a suspending version of a function. Such a module is executed again, but retains its types and
top-level `let` values, so existing values stay valid. A module whose source has changed is
`renewed` and retains nothing. Running actors continue with their original code.
"""

import sys
from collections.abc import Collection, Mapping
from types import CodeType, FunctionType, ModuleType
from typing import Any

from meshrt.system.loading.loader import ProgramFinder
from meshrt.values import TYPES, Panic


class Modules:
    """The modules that one session has loaded into this program."""

    def __init__(self) -> None:
        self._codes: dict[str, CodeType] = {}
        self._finder = ProgramFinder({})
        self._finder.is_of_repl = True
        sys.meta_path.insert(0, self._finder)

    def close(self) -> None:
        """Remove the import hook. Loaded modules remain available to their users."""
        if self._finder in sys.meta_path:
            sys.meta_path.remove(self._finder)

    def load(self, codes: Mapping[str, CodeType], renewed: Collection[str] = ()) -> list[str]:
        """Execute the new and changed modules, and the modules that import them.

        `codes` holds the whole program, dependencies first. Return the names of the new and renewed
        modules, which still need to be initialized. Panics if another session or the program itself
        has loaded one of them.
        """
        for name in codes:
            if name in sys.modules and name not in self._codes:
                raise Panic(f"a session cannot replace the module {name} of the running program")
        changed: set[str] = set()
        fresh: list[str] = []
        self._finder.add(codes)
        for name, code in codes.items():
            old_code = self._codes.get(name)
            if old_code == code and name not in renewed and changed.isdisjoint(code.co_names):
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


def _run_again(name: str, before: ModuleType) -> None:
    old_types = dict(TYPES)
    __import__(name)
    TYPES.update(old_types)
    names = sys.modules[name].__dict__
    for key, value in before.__dict__.items():
        if not key.startswith("__") and not isinstance(value, FunctionType | ModuleType):
            names[key] = value


def initialise(name: str) -> Any:
    """Evaluate the top-level `let`s of a module."""
    make = sys.modules[name].__dict__.get("__mesh_init__")
    return make() if make is not None else None
