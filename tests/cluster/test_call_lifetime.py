"""The lifetime of remote functions that call Python, on real nodes."""

import signal
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

Run = Callable[..., Program]


@pytest.mark.parametrize("stop", [signal.SIGINT, signal.SIGKILL])
def test_function_in_a_python_call_stops_with_its_caller(run: Run, stop: signal.Signals) -> None:
    host = run("python_calls")
    caller = run("python_calls", host.first_line())
    for place in ("thread", "process"):
        host.expect(f"begun in a {place}")
    caller.end(stop)
    for place in ("thread", "process"):
        host.expect(f"{place}: killed")


def test_function_can_call_python_while_its_node_stops(run: Run) -> None:
    host = run("python_calls")
    caller = run("python_calls", host.first_line(), "finish")
    host.expect("waiting")
    host.process.terminate()
    caller.expect("the host is stopping")
    host.write("")
    caller.expect("Ok(7)")
    assert host.end()[0] == 128 + signal.SIGTERM
