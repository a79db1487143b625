"""The CPU time of a service call with tracing, as a ratio to a call without it.

The export is not included. Each figure is the best of several interleaved rounds.
"""

from __future__ import annotations

import argparse
from collections.abc import Generator
from time import thread_time
from typing import Any

from meshrt.observe.tracing.services import traced_client
from meshrt.observe.tracing.spans import CURRENT, FINISHED, MAX_QUEUED, parse_context
from meshrt.process import Process, run
from meshrt.process.behaviours.service import Service

_PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0"

# The caller's context in each case. None means that tracing is off.
_CASES = {"off": None, "no trace": "", "not sampled": f"{_PARENT}0", "sampled": f"{_PARENT}1"}


def _measure(me: Process, brief: bool, context: str | None) -> Generator[Any, Any, float]:
    """Return the CPU time of one call in microseconds."""
    service = Service("Main.Till")
    add = service.call("add", lambda _me, state, n: (state + n, state), brief=brief)
    if context is not None:
        add = traced_client(service.handlers["add"], add, brief)
    till = service.start(0)
    yield from me.sleep(0)
    if parent := parse_context(context or ""):
        CURRENT[me] = parent
    start = thread_time()
    for _ in range(MAX_QUEUED):
        yield from add(me, till, 1)
    seconds = thread_time() - start
    CURRENT.clear()
    FINISHED.clear()
    return seconds / MAX_QUEUED * 1e6


def _report(me: Process, rounds: int) -> Generator[Any, Any, None]:
    for brief in (True, False):
        best = dict.fromkeys(_CASES, float("inf"))
        for _ in range(rounds):
            for name, context in _CASES.items():
                best[name] = min(best[name], (yield from _measure(me, brief, context)))
        print("brief handler" if brief else "through the mailbox")
        for name, time in best.items():
            print(f"  {name:12} {time:5.2f} µs {time / best['off']:5.1f} x")


def main() -> int:
    """Run the benchmark and print its table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=25)
    parser.add_argument("--quick", dest="rounds", action="store_const", const=1)
    rounds = parser.parse_args().rounds

    def program(me: Process) -> Generator[Any, Any, None]:
        yield from _report(me, rounds)

    return run(program)


if __name__ == "__main__":
    raise SystemExit(main())
