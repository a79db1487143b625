"""`meshc repl` on a terminal, with prompt_toolkit and with readline."""

from __future__ import annotations

import readline
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.terminal import Terminal


@pytest.fixture(params=["prompt_toolkit", "readline"])
def terminal(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Terminal]:
    term = "xterm" if request.param == "prompt_toolkit" else "dumb"
    if request.param == "prompt_toolkit":
        pytest.importorskip("prompt_toolkit")
    found = Terminal([sys.executable, "-m", "meshc", "repl"], tmp_path, TERM=term)
    try:
        found.wait_for("(type :help for commands)\n")
        found.wait_for("mesh>")
        yield found
    finally:
        found.close()


def test_a_session(terminal: Terminal, tmp_path: Path) -> None:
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
    # An input of several lines is one entry, and nobody else can read it.
    history = tmp_path / ".mesh_repl_history"
    assert history.read_text() == '"6 * 7"\n"fn f(x) do\\nx + 1\\nend"\n'
    assert history.stat().st_mode & 0o777 == 0o600


def test_interrupts(terminal: Terminal, request: pytest.FixtureRequest) -> None:
    if "readline" in request.node.name and "libedit" in (readline.__doc__ or ""):
        pytest.skip("libedit heeds Ctrl-C when the next key is pressed")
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


def test_an_interrupted_read_takes_nothing_from_the_prompt(terminal: Terminal) -> None:
    # The actor has its turn when the session waits for the line.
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


def test_lines_that_are_typed_ahead(terminal: Terminal) -> None:
    terminal.ask("let a = [1, 2]\r  |> List.sum()\r", "Defined: a :: Int\n")
    terminal.wait_for("mesh>")
    terminal.ask("1 + 1\rfn f(0) = 1\rfn f(n) = 7\rf(3)", "2 :: Int\n")
    terminal.wait_for("7 :: Int\n")


def test_what_actors_print_stands_above_the_line(terminal: Terminal) -> None:
    terminal.ask(
        'let p = spawn(fn () do receive do n -> println("got ${n}") end end)', "Defined: p"
    )
    terminal.wait_for("mesh>")
    terminal.ask("Timer.send_after(p, 300, 7)", "mesh>")
    terminal.type("40 +")
    terminal.wait_for("got 7\n")
    terminal.type(" 2\r")
    terminal.wait_for("42 :: Int\n")


def test_completion(terminal: Terminal) -> None:
    terminal.ask("let customers = [3]", "Defined: customers")
    terminal.wait_for("mesh>")
    terminal.type("custo\t")
    terminal.wait_for("customers")
    terminal.type("\r")
    terminal.wait_for("[3] :: List<Int>\n")
