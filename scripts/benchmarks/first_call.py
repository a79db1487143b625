"""Calls `run` of a compiled program once and prints the processor time that took.

    python -m scripts.benchmarks.first_call SIZE [mesh] < CODES

What `scripts.benchmarks.code` starts for each first call; CODES are code objects by module name,
and `mesh` says that they are of a program of Mesh.
"""

from __future__ import annotations

import marshal
import sys
from time import process_time

from meshrt.loader import install
from meshrt.system.gc_tuning import set_collector

if __name__ == "__main__":
    size = int(sys.argv[1])
    if sys.argv[2:] == ["mesh"]:
        set_collector()
    install(marshal.load(sys.stdin.buffer))
    module = __import__("mesh.main", fromlist=["run"])
    getattr(module, "__mesh_init__", lambda: None)()
    run = module.run
    start = process_time()
    run(size)
    print(process_time() - start)
