"""Control of the garbage collector for commands that load and run the compiler.

After an edit, the compiler's own start-up is most of the time of a small build. The collector
therefore does not run during the imports, and ignores the imported modules afterwards.
"""

import atexit
import gc
import sys
from importlib import import_module

COMPILER = "meshc.cli.compile", "meshc.syntax.parser"
"""The modules that import most of the compiler."""

SCHEDULER = "meshrt.program.startup", "meshrt.process.lifecycle"
"""The modules that import Trio and most of the runtime of a program with processes."""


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


def stop_collecting() -> None:
    """Turn the garbage collector off, also for the exit. The command must run no user's code.

    The data of a compilation is large and cyclic, and the OS frees it faster.
    """
    gc.disable()
    atexit.unregister(gc.freeze)
    atexit.register(gc.freeze)
