"""Timer for the first call of a compiled program's `run`. Prints the CPU seconds.

    python -m scripts.benchmarks.first_call SIZE [mesh] < CODES

`scripts.benchmarks.pairs` starts this module for each sample. CODES is a marshalled dict of code
objects by module name. Pass `mesh` if they were compiled from Mesh.
"""

import marshal
import sys
from collections.abc import Mapping
from importlib import import_module
from time import process_time
from types import CodeType, ModuleType

from meshrt.system.gc_tuning import set_collector
from meshrt.system.loading.loader import install


def main_module(codes: Mapping[str, CodeType]) -> ModuleType:
    """Load a program and return its entry module. `codes` lists each module after its imports."""
    install(codes)
    for name in codes:
        # Initialize top-level `let`s before timing, as importing does for Python constants.
        getattr(import_module(name), "__mesh_init__", lambda: None)()
    return import_module("mesh.main")


if __name__ == "__main__":
    size = int(sys.argv[1])
    if sys.argv[2:] == ["mesh"]:
        set_collector()
    run = main_module(marshal.load(sys.stdin.buffer)).run
    start = process_time()
    run(size)
    print(process_time() - start)
