"""The loop of a session: it reads an input, runs it, and shows what came of it."""

from __future__ import annotations

import os
import secrets
import time
import traceback
from collections.abc import Awaitable, Callable
from typing import Protocol

import trio

from meshc.build.pipeline import CompilationFailed
from meshc.diagnostics import render
from meshc.discovery import InputFile, ProjectError
from meshc.source import Source
from meshc.tools.repl.input import Lines
from meshc.tools.repl.input_parsing import SHOWN, as_expression
from meshc.tools.repl.session import Prepared, Session
from meshrt.repl.evaluation import Job, Outcome
from meshrt.system.stdio import write_error, write_out
from meshrt.system.terminal import escape_lines, safe_line

BANNER = "Mesh REPL v{} (type :help for commands)\n"
_REPLACED = (
    "  instead of the earlier `{}`; clauses of one function are one input, with `;` between them\n"
)


class Backend(Protocol):
    """Where inputs run: in this program, or on another node."""

    async def run(self, job: Job, text: str) -> Outcome:
        """Run an input, whose text is for the log of a node."""

    async def ask(self, command: str, argument: str) -> str:
        """What `meshrt.repl.process_queries` answers there."""

    def interrupt(self) -> None:
        """End the input that runs."""

    async def close(self) -> None:
        """No input will run there any more."""


class Quit(Exception):
    """The session is to end."""


class Shell:
    """One session. `command` does what an input says that begins with a colon. `files` reads the
    modules of its project again, `documentation` prints that of a name and tells whether there was
    any, `connected` gives the machine that is a node, or raises ProjectError."""

    def __init__(
        self,
        session: Session,
        machine: Backend,
        lines: Lines,
        *,
        color: bool,
        files: Callable[[], list[InputFile]],
        documentation: Callable[[str], bool],
        connected: Callable[[str], Awaitable[Backend]],
        command: Callable[[Shell, str], Awaitable[None]],
    ) -> None:
        self.session = session
        self.machine = machine
        self.lines = lines
        self.files = files
        self.documentation = documentation
        self.failed = False
        self.last = ""
        self.entered: list[str] = []
        self._stopped = False
        self._color = color
        self._connected = connected
        self._home = session, machine
        self._command = command

    async def run(self) -> int:
        """Read and run inputs until there are no more: the exit status, which is 1 if an input
        failed that did not come from a terminal."""
        while True:
            try:
                text = await trio.to_thread.run_sync(self.lines.read, abandon_on_cancel=True)
            except EOFError:
                break
            except KeyboardInterrupt:
                continue
            except OSError as failure:
                self.error(f"cannot read inputs: {failure.strerror or failure}")
                break
            if not text.strip():
                continue
            try:
                if text.lstrip().startswith(":"):
                    await self._command(self, text.strip())
                else:
                    self.last = text
                    await self.evaluate(text)
            except Quit:
                break
            except Exception as failure:
                # What has been entered before is worth more than this input.
                if os.environ.get("MESH_CRASH") == "full":
                    write_error(traceback.format_exc())
                self.error(f"internal compiler error: {type(failure).__name__}: {failure}")
        if self.lines.interactive:
            write_out("Goodbye!\n")
        return 1 if self.failed and not self.lines.interactive else 0

    def interrupt(self) -> None:
        """End the input that is compiled or run."""
        self._stopped = True
        self.machine.interrupt()

    async def connect(self, node: str) -> None:
        """Let the next inputs run on another node, where nothing has been entered yet; without a
        name, where the session has begun. Raises ProjectError."""
        before = self.machine
        if node:
            # On a node, the inputs of two sessions must not have the same numbers.
            session = Session(self.files(), secrets.randbits(40))
            self.machine = await self._connected(node)
            self.session = session
        else:
            self.session, self.machine = self._home
        if before is not self._home[1]:
            await before.close()

    async def close(self) -> None:
        """The session is over, wherever it is."""
        await self.connect("")
        await self.machine.close()

    async def evaluate(self, text: str) -> bool:
        """Run an input and show its value, or why it has none; whether it came to its end."""
        source = as_expression(Source(SHOWN, text))
        self._stopped = False
        try:
            parts = self.session.parts(source)
            for part in parts:
                prepared = self.session.prepare(source, part)
                if self._stopped:
                    self.error("stopped")
                    return False
                if not await self.perform(prepared, text):
                    return False
        except (CompilationFailed, ProjectError) as failure:
            self.report(failure)
            return False
        self.entered.append(text)
        return True

    async def perform(self, prepared: Prepared, text: str, *, quiet: bool = False) -> bool:
        """Run a part of an input; whether it came to its end. `quiet`: what it defines is not
        told."""
        for warning in prepared.warnings:
            write_error(render(warning, color=self._color) + "\n")
        outcome = await self.machine.run(prepared.job, text)
        if outcome.kind != "value":
            self.failed = True
            said = {"exit": f"exit({outcome.text})", "signal": outcome.text or "stopped"}
            if outcome.kind in said:
                self.error(said[outcome.kind])
            return False
        replaced = {n for n, known in self.session.names.items() if known.is_function}
        self.session.accept(prepared)
        if prepared.shown:
            value = outcome.text
            if prepared.arity is not None:
                value = f"<fn/{prepared.arity}>"
            elif value.startswith("#") and not value.startswith("#{"):
                value = f"<{prepared.type}>"
            write_out(escape_lines(f"{value} :: {prepared.type}\n"))
        elif not quiet:
            for name, known in prepared.defines.items():
                if known.is_defined:
                    write_out(f"Defined: {name}{' :: ' + known.type if known.type else ''}\n")
                    if known.is_function and name in replaced:
                        write_out(_REPLACED.format(name))
        return True

    def error(self, text: str) -> None:
        """Report an error as one escaped line, and mark the session as failed."""
        self.failed = True
        write_error(f"Error: {safe_line(text)}\n")

    def report(self, failure: CompilationFailed | ProjectError) -> None:
        """Show the errors of an input."""
        if isinstance(failure, ProjectError):
            self.error(str(failure))
            return
        self.failed = True
        for diagnostic in failure.diagnostics:
            write_error(render(diagnostic, color=self._color) + "\n")


def seconds_of(start: float) -> str:
    """How long ago that was, for people."""
    passed = time.perf_counter() - start
    return f"{passed * 1000:.1f} ms" if passed < 1 else f"{passed:.2f} s"
