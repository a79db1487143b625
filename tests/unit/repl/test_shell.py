"""The loop of a session outlives what goes wrong in it."""

from __future__ import annotations

from collections.abc import Callable

import pytest
import trio

from meshc.source import Source
from meshc.syntax import tree
from meshc.tools.repl.commands import command
from meshc.tools.repl.session import Prepared, Session
from meshc.tools.repl.shell import Shell
from meshrt.repl.evaluation import Job, Outcome


class Given:
    """Inputs that a test has."""

    interactive = False

    def __init__(self, *texts: str) -> None:
        self.texts = list(texts)

    def read(self) -> str:
        if not self.texts:
            raise EOFError
        return self.texts.pop(0)

    def close(self) -> None:
        pass


class Machine:
    """Notes what it is to run."""

    def __init__(self) -> None:
        self.ran: list[str] = []

    async def run(self, _job: Job, text: str) -> Outcome:
        self.ran.append(text)
        return Outcome("value", "?")

    async def ask(self, _command: str, _argument: str) -> str:
        return ""

    def interrupt(self) -> None:
        pass

    async def close(self) -> None:
        pass


class Troubled(Session):
    """Something happens while `1` is compiled."""

    happens: Callable[[], None]

    def prepare(self, source: Source, part: tuple[tree.Statement, ...]) -> Prepared:
        if source.text == "1":
            self.happens()
        return super().prepare(source, part)


def run(happens: Callable[[Shell], None]) -> tuple[int, list[str]]:
    session, machine = Troubled(), Machine()

    async def connected(_node: str) -> Machine:
        return machine

    shell = Shell(
        session,
        machine,
        Given("1", "2"),
        color=False,
        files=list,
        documentation=lambda _name: False,
        connected=connected,
        command=command,
    )
    session.happens = lambda: happens(shell)
    return trio.run(shell.run), machine.ran


def test_a_defect_of_the_compiler(capsys: pytest.CaptureFixture[str]) -> None:
    def fail(_shell: Shell) -> None:
        raise AssertionError("so")

    assert run(fail) == (1, ["2"])
    assert capsys.readouterr().err == "Error: internal compiler error: AssertionError: so\n"


def test_an_interrupt_before_an_input_runs(capsys: pytest.CaptureFixture[str]) -> None:
    assert run(Shell.interrupt) == (1, ["2"])
    assert capsys.readouterr().err == "Error: stopped\n"
