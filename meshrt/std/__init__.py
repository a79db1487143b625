"""The Mesh standard library, one file per Mesh module (`string.py` is `String`).

Large modules span several files.

Importing a file registers its functions in `meshrt.library.functions.LIBRARY`. A compiled
program imports only the files that it uses. The compiler calls `load()` to register them all.
"""

lazy from importlib import import_module
lazy from pkgutil import iter_modules


def load() -> None:
    """Import every module of the standard library."""
    for module in iter_modules(__path__):
        import_module(f"{__name__}.{module.name}")
