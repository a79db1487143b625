"""Runner for the Mesh versions of the actor workloads, compiled as by `meshc run`."""

from pathlib import Path

from scripts.benchmarks import probe

PROGRAMS = Path(__file__).parent / "programs"


def measure(workload: str, size: int) -> tuple[float, float]:
    """Compile and run a workload. The result has the same form as a peer's."""
    from meshc.build.pipeline import compile_program
    from meshc.build.program import ENTRY_MODULE
    from meshc.discovery import discover
    from meshrt.program.startup import start
    from meshrt.system.loading.loader import install

    path = PROGRAMS / f"{workload.replace('-', '_')}.mpl"
    program, _warnings = compile_program(discover(str(path)))
    install(program.codes)
    probe.SIZE[0] = size
    status = start(ENTRY_MODULE, uses_processes=program.uses_processes)
    if status != 0 or len(probe.RECORDED) != 1:
        raise RuntimeError(f"{path.name} exited with status {status}")
    return probe.RECORDED.pop()
