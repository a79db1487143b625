"""The REPL loop continues after an internal error or an interrupt."""

from collections.abc import Callable

import pytest
import trio

from meshc.source import Source
from meshc.syntax import tree
from meshc.tools.repl.commands import command
from meshc.tools.repl.session import Prepared, Session
from meshc.tools.repl.shell import Shell
from meshrt.cluster.repl.evaluation import Job, Outcome


class FakeReader:
    """A fake reader that returns a fixed list of inputs."""

    interactive = False

    def __init__(self, *texts: str) -> None:
        self.texts = list(texts)

    def read(self) -> str:
        if not self.texts:
            raise EOFError
        return self.texts.pop(0)

    def close(self) -> None:
        pass


class FakeBackend:
    """A fake backend that records its inputs instead of evaluating them."""

    def __init__(self) -> None:
        self.ran: list[str] = []

    async def run(self, _job: Job, text: str) -> Outcome:
        self.ran.append(text)
        return Outcome("value", "?")

    async def query(self, _command: str, _argument: str) -> str:
        return ""

    def interrupt(self) -> None:
        pass

    async def close(self) -> None:
        pass


class HookedSession(Session):
    """A session that calls `hook` while it compiles the input `1`."""

    hook: Callable[[], None]

    def prepare(self, source: Source, part: tuple[tree.Statement, ...]) -> Prepared:
        if source.text == "1":
            self.hook()
        return super().prepare(source, part)


def run(hook: Callable[[Shell], None]) -> tuple[int, list[str]]:
    session, backend = HookedSession(), FakeBackend()

    async def connected(_node: str) -> tuple[Session, FakeBackend]:
        return session, backend

    shell = Shell(
        session,
        backend,
        FakeReader("1", "2"),
        color=False,
        files=list,
        documentation=lambda _name: False,
        connected=connected,
        command=command,
    )
    session.hook = lambda: hook(shell)
    return trio.run(shell.run), backend.ran


def test_internal_compiler_error_skips_only_the_current_input(
    capsys: pytest.CaptureFixture[str],
) -> None:
    def fail(_shell: Shell) -> None:
        raise AssertionError("so")

    assert run(fail) == (1, ["2"])
    assert capsys.readouterr().err == "Error: internal compiler error: AssertionError: so\n"


def test_interrupt_during_compilation_skips_only_the_current_input(
    capsys: pytest.CaptureFixture[str],
) -> None:
    assert run(Shell.interrupt) == (1, ["2"])
    assert capsys.readouterr().err == "Error: stopped\n"
