"""Timer for the first call of a compiled program's `run`. Prints the CPU seconds.

    python -m scripts.benchmarks.first_call SIZE [mesh] < CODES

`scripts.benchmarks.pairs` starts this module for each sample. CODES is a marshalled dict of code
objects by module name. Pass `mesh` if they were compiled from Mesh.
"""

import marshal
import sys
from time import process_time

from meshrt.system.gc_tuning import set_collector
from meshrt.system.loading.loader import install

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
