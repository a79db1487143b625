"""Imports of the large parts of the compiler and the runtime, without the garbage collector."""

import gc
import sys
from importlib import import_module


def preload(*names: str) -> None:
    """Import modules, and exclude all objects that exist afterwards from garbage collection.

    Modules stay alive until the OS process exits. The collector would traverse them repeatedly
    during the imports and at the exit, and would copy their pages in each fork.
    """
    if all(name in sys.modules for name in names):
        return
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        for name in names:
            import_module(name)
        gc.freeze()
    finally:
        if was_enabled:
            gc.enable()
