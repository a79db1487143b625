"""Cases of `test_parallel.py`: `python -m tests.unit.build.parallel_cases NAME ARGUMENTS...`.

Each runs in its own OS process, because a worker of pytest has threads and would never fork.
"""

import marshal
import os
import signal
import sys
import threading
from collections.abc import Callable, Sequence
from contextlib import suppress

from meshc.build import parallel
from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, render_warnings
from meshc.discovery import ProjectError, discover
from meshc.optimize import linking
from meshc.optimize.linking import Linking

BUILD = os.getpid()
# `c` and `d` are the shares of the forks, and `d` makes requests for the longest time.
SIZES = {"a": 0, "b": 40_000, "d": 20_000, "c": 30_000}
ROUNDS = {"a": 0, "b": 1, "c": 2, "d": 3}
EXPECTED = {"a": [], "b": ["bdc"], "d": ["bdc", "dc", "d"], "c": ["bdc", "dc"]}


def join(names: Sequence[str], _memo: linking.Memo) -> list[str]:
    return ["".join(names)] * len(names)


def run(fault: Callable[[], object] = lambda: None, sizes: dict[str, int] = SIZES) -> int:
    """Check the replies, and return the number of OS processes. A fork calls `fault` once."""

    def start(name: str) -> Linking[tuple[int, list[str]]]:
        replies = []
        for number in range(ROUNDS[name]):
            if (name, number) == ("d", 1) and os.getpid() != BUILD:
                fault()
            replies.append((yield linking.request(join, name)))
        return os.getpid(), replies

    sys.modules["meshc.optimize.__main__"] = sys.modules[__name__]
    results = parallel.run_in_parallel(start, sizes)
    assert [(name, replies) for name, (_, replies) in results.items()] == [*EXPECTED.items()]
    assert results["a"][0] == BUILD
    return len({pid for pid, _ in results.values()})


def forks_get_the_replies_of_a_serial_build() -> None:
    assert run() == 3


def small_build_does_not_fork() -> None:
    assert run(sizes={"a": 0, "b": 1_000_000, "d": 9_000, "c": 9_000}) == 1


def one_core_does_not_fork() -> None:
    os.environ["MESH_CORES"] = "1"
    assert run() == 1


def host_with_threads_does_not_fork() -> None:
    threading.Thread(target=threading.Event().wait, daemon=True).start()
    assert run() == 1


def platform_without_fork_builds_serially() -> None:
    del os.fork
    assert run() == 1


def host_may_ignore_sigchld() -> None:
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    assert run() == 3


def work_of_a_killed_fork_is_repeated() -> None:
    assert run(lambda: os.kill(os.getpid(), signal.SIGKILL)) == 1


def work_of_a_failed_fork_is_repeated() -> None:
    assert run(lambda: 1 // 0) == 1


def work_of_a_stopped_fork_is_repeated() -> None:
    parallel.TIMEOUT_SECONDS = 0.1
    assert run(lambda: os.kill(os.getpid(), signal.SIGSTOP)) == 1


def ctrl_c_stops_the_build_and_its_forks() -> None:
    def press_ctrl_c() -> None:
        os.killpg(0, signal.SIGINT)
        threading.Event().wait()

    signal.signal(signal.SIGINT, signal.default_int_handler)
    with suppress(KeyboardInterrupt):
        run(press_ctrl_c)
        raise AssertionError("the build continues")


def build_loads_the_modules_that_a_fork_has_loaded() -> None:
    assert "meshc.sim_options" not in sys.modules
    assert run(lambda: __import__("meshc.sim_options")) == 3
    assert "meshc.sim_options" in sys.modules


def outcome(path: str, cores: int) -> object:
    os.environ["MESH_CORES"] = str(cores)
    try:
        program, _ = Build(discover(path), ModuleStore()).compile()
    except CompilationFailed as failed:
        return render_warnings(failed.diagnostics, color=False)
    except ProjectError as error:
        return str(error)
    return marshal.dumps(program.codes, 2), program.warnings


def compare(path: str) -> None:
    """Print the outcome of a build, which must be the same with and without forks."""
    forks: list[None] = []
    os.register_at_fork(after_in_parent=lambda: forks.append(None))
    parallel.MIN_SHARE_BYTES = 1
    result = outcome(path, 3)
    assert forks
    assert result == outcome(path, 1)
    print(result if isinstance(result, str) else "compiled")


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
    with suppress(ChildProcessError):
        os.waitpid(-1, os.WNOHANG)
        sys.exit("a fork is left")
