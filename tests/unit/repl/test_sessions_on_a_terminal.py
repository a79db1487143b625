"""`meshc repl` on a pseudo-terminal, with `TERM=xterm` and `TERM=dumb`."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.terminal import Terminal
from tests.support.tiers import slow

pytestmark = pytest.mark.slow

ALSO_ON_A_DUMB_TERMINAL = pytest.mark.parametrize(
    "terminal", ["xterm", *slow("dumb")], indirect=True
)


@pytest.fixture
def terminal(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Terminal]:
    term = getattr(request, "param", "xterm")
    found = Terminal([sys.executable, "-m", "meshc", "repl"], tmp_path, TERM=term)
    try:
        found.wait_for("(type :help for commands)\n")
        found.wait_for("mesh>")
        yield found
    finally:
        found.close()


@ALSO_ON_A_DUMB_TERMINAL
def test_session_evaluates_inputs_and_saves_its_history(terminal: Terminal, tmp_path: Path) -> None:
    terminal.ask("6 * 7", "42 :: Int\n")
    terminal.wait_for("mesh>")
    terminal.type("fn f(x) do\r")
    terminal.wait_for("  ...")
    terminal.type("x + 1\r")
    terminal.wait_for("  ...")
    terminal.ask("end", "Defined: f :: (Int) -> Int\n")
    terminal.wait_for("mesh>")
    terminal.type("\x04")
    terminal.wait_for("Goodbye!\n")
    assert terminal.end() == 0
    # A multi-line input is one history entry, and only the owner can read the file.
    history = tmp_path / ".mesh_repl_history"
    assert history.read_text() == '"6 * 7"\n"fn f(x) do\\nx + 1\\nend"\n'
    assert history.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize("terminal", ["dumb"], indirect=True)
def test_ctrl_c_discards_the_input_on_a_dumb_terminal(terminal: Terminal) -> None:
    terminal.type("\x03")
    terminal.wait_for("(use :quit or Ctrl-D to exit)")
    terminal.wait_for("mesh>")
    terminal.type("fn f(x) do\r")
    terminal.wait_for("  ...")
    terminal.type("abc")
    terminal.wait_for("abc")
    terminal.type("\x03")
    terminal.wait_for("mesh>")
    terminal.ask("1 + 1", "2 :: Int\n")


def test_ctrl_c_discards_the_input_or_stops_the_evaluation(terminal: Terminal) -> None:
    terminal.type("abc")
    terminal.wait_for("abc")
    terminal.type("\x03")
    terminal.wait_for("^C")
    terminal.wait_for("mesh>")
    terminal.type("\x03")
    terminal.wait_for("(use :quit or Ctrl-D to exit)\n")
    terminal.wait_for("mesh>")
    terminal.ask("fn spin(n) do spin(n + 1) end", "Defined: spin")
    terminal.wait_for("mesh>")
    terminal.ask('fn work() = spin(String.length(IO.inspect("begun")))', "Defined: work")
    terminal.wait_for("mesh>")
    terminal.type("work()\r")
    terminal.wait_for('begun"\n')
    terminal.type("\x03")
    terminal.wait_for("Error: stopped\n")
    terminal.wait_for("mesh>")
    terminal.ask("1 + 1", "2 :: Int\n")


@ALSO_ON_A_DUMB_TERMINAL
def test_interrupted_read_does_not_consume_the_next_input(terminal: Terminal) -> None:
    # The actor runs only once the evaluation blocks in `IO.read_line`.
    terminal.ask('actor waiting() do receive do _ -> println("it waits") end end', "Defined: w")
    terminal.wait_for("mesh>")
    terminal.ask("fn ask() do send(spawn(waiting), 1); IO.read_line() end", "Defined: ask")
    terminal.wait_for("mesh>")
    terminal.type("ask()\r")
    terminal.wait_for("it waits\n")
    terminal.type("\x03")
    terminal.wait_for("Error: stopped\n")
    terminal.wait_for("mesh>")
    terminal.ask("6 * 7", "42 :: Int\n")
    terminal.wait_for("mesh>")
    terminal.type("ask()\r")
    terminal.wait_for("it waits\n")
    terminal.ask("one line", 'Ok("one line") :: ')


@ALSO_ON_A_DUMB_TERMINAL
def test_lines_typed_ahead_are_evaluated(terminal: Terminal) -> None:
    terminal.ask("let a = [1, 2]\r  |> List.sum()\r", "Defined: a :: Int\n")
    terminal.wait_for("mesh>")
    terminal.ask("1 + 1\rfn f(0) = 1\rfn f(n) = 7\rf(3)", "2 :: Int\n")
    terminal.wait_for("7 :: Int\n")


@ALSO_ON_A_DUMB_TERMINAL
def test_actor_output_does_not_disturb_the_line_being_edited(terminal: Terminal) -> None:
    terminal.ask(
        'let p = spawn(fn () do receive do n -> println("got ${n}") end end)', "Defined: p"
    )
    terminal.wait_for("mesh>")
    terminal.ask("Timer.send_after(p, 300, 7)", "mesh>")
    terminal.type("40 +")
    terminal.wait_for("got 7\n")
    terminal.type(" 2\r")
    terminal.wait_for("42 :: Int\n")


def test_tab_completes_a_variable_name(terminal: Terminal) -> None:
    terminal.ask("let customers = [3]", "Defined: customers")
    terminal.wait_for("mesh>")
    terminal.type("custo\t")
    # The editor may draw the typed text and the completion separately.
    terminal.wait_for("mers")
    terminal.type("\r")
    terminal.wait_for("[3] :: List<Int>\n")
