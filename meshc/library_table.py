"""The standard library as the compiler sees it: all names, but only the files that it needs.

Importing the whole library and its dependencies takes as long as compiling 100 lines. The names are
therefore cached on disk, and a file is imported when one of its functions is looked up.
"""

from collections.abc import Iterator, Mapping
from functools import cached_property
from importlib import import_module

import meshc
from meshc.cache_entries import cached_table, source_files
from meshrt import std
from meshrt.library import functions
from meshrt.library.functions import LibraryFunction


class LibraryTable(Mapping[str, LibraryFunction]):
    """The functions by qualified name, in an order that does not depend on earlier imports."""

    @cached_property
    def python_modules(self) -> dict[str, str]:
        """The Python module of each function. Reading it imports none of them."""
        files = [path for path, _, _ in source_files(*std.__path__)]
        files += (__file__, meshc.__file__)
        # A host may have registered functions of its own, which are not cached.
        return cached_table("library", files, _standard_names) | _registered_names()

    def __getitem__(self, name: str) -> LibraryFunction:
        if name not in functions.LIBRARY:
            import_module(self.python_modules[name])
        if name not in functions.LIBRARY:
            # Another file registers the function.
            std.load()
        return functions.LIBRARY[name]

    def __contains__(self, name: object) -> bool:
        return name in functions.LIBRARY or name in self.python_modules

    def __iter__(self) -> Iterator[str]:
        return iter(self.python_modules)

    def __len__(self) -> int:
        return len(self.python_modules)


def _registered_names() -> dict[str, str]:
    names = ((name, function.python_module) for name, function in functions.LIBRARY.copy().items())
    return dict(sorted(names, key=lambda pair: pair[1]))


def _standard_names() -> dict[str, str]:
    std.load()
    names = _registered_names().items()
    return {name: module for name, module in names if module.startswith("meshrt.")}


LIBRARY = LibraryTable()
