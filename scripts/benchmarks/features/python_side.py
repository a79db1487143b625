"""The timing loop for a Python program: python -m scripts.benchmarks.features.python_side MODULE

For each size on standard input, it prints the CPU seconds of `run(size)` and the result.
"""

import sys
from importlib import import_module
from time import process_time

if __name__ == "__main__":
    run = import_module(f"scripts.benchmarks.features.programs.{sys.argv[1]}").run
    for line in sys.stdin:
        start = process_time()
        result = run(int(line))
        print(process_time() - start, result, flush=True)
