"""`Node.map` outside a cluster, and its progress bar. `tests/simulator` covers several nodes."""

import re
import sys
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program
from tests.support.terminal import Terminal

Run = Callable[..., Program]

PROGRAM = Path(__file__).parent / "programs" / "map.mpl"

# A bar between the saving and the restoring of the cursor, with the erasure that must follow it.
ERASED_BAR = re.compile(r"\x1b7[^\n]*?\x1b8(\^C|fail\r\n|\r\n)?(?=\x1b\[K)")


@pytest.mark.slow
def test_function_has_its_own_mailbox(run: Run) -> None:
    assert run("map", "mailbox").end() == (0, ["[Ok(1), Ok(2)] []", "8 0"], "")


def test_invalid_option_panics(run: Run) -> None:
    assert run("map").end()[1] == [
        "Err(the option `concurrency` must be from 1 to 10000, but it is 0)",
        "Err(`` is not a role. Use 1 to 64 lowercase letters, digits, `_` and `-`)",
    ]


def test_map_says_that_it_waits_for_a_role(program: Run) -> None:
    waiting = program(
        "waiting", 'fn main() = println("${Node.map([1], fn n -> n end, role: "gpu")}")'
    )
    waiting.error("Node.map: no running node has the role `gpu`. .* MESH_NODE_ROLES=gpu")


@pytest.mark.slow
def test_pipe_gets_no_bar(run: Run) -> None:
    program = run("map", "progress")
    program.write("\n\n")
    assert program.end() == (0, ["item 1", "item 2", "item 3", "[Ok(1), Ok(2), Ok(3)]"], "")


@pytest.fixture
def terminal(tmp_path: Path) -> Iterator[Terminal]:
    command = [sys.executable, "-m", "meshc", "run", str(PROGRAM), "--", "progress"]
    with closing(Terminal(command, tmp_path)) as terminal:
        terminal.wait_for("0/3")
        yield terminal


def lasting_output(terminal: Terminal) -> str:
    return ERASED_BAR.sub("", terminal.raw.decode()).replace("\x1b[K", "")


@pytest.mark.slow
def test_bar_is_erased_before_other_output(terminal: Terminal) -> None:
    terminal.ask("", "[######              ] 1/3, ")
    terminal.ask("fail", "2/3, 1 failed, ")
    terminal.ask("", "[####################] 3/3, 1 failed, ")
    assert terminal.end() == 0
    output = lasting_output(terminal)
    assert (output.count("/3"), output.count("item ")) == (1, 3)


@pytest.mark.slow
def test_ctrl_c_erases_the_bar(terminal: Terminal) -> None:
    terminal.ask("", "1/3")
    terminal.type("\x03")
    assert terminal.end() == 130
    assert "/3" not in lasting_output(terminal)
