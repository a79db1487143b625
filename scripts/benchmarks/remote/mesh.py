"""A Mesh node for `bench remote`: python -m scripts.benchmarks.remote.mesh SIZE ARGUMENT …

The arguments after SIZE are passed to `nodes.mpl`. Each recorded result is printed as a line of
JSON.
"""

import json
import sys
from pathlib import Path

from scripts.benchmarks import probe

PROGRAM = Path(__file__).with_name("nodes.mpl")


def main(arguments: list[str], path: Path = PROGRAM) -> int:
    """Compile and run the program."""
    from meshc.build.pipeline import compile_program
    from meshc.build.program import ENTRY_MODULE
    from meshc.discovery import discover
    from meshrt.program.startup import start
    from meshrt.system.loading.loader import install

    program, _warnings = compile_program(discover(str(path)))
    install(program.codes)
    probe.SIZE[0] = int(arguments[0])
    sys.argv = [str(path), *arguments[1:]]
    status = start(ENTRY_MODULE, uses_processes=program.uses_processes)
    for record in probe.RECORDED:
        print(json.dumps(record), flush=True)
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
