"""The read-eval-print loop."""

import traceback
from collections.abc import Awaitable, Callable
from typing import Protocol

import trio

from meshc.build.pipeline import CompilationFailed
from meshc.diagnostics import limited, render
from meshc.discovery import InputFile, ProjectError
from meshc.source import Source
from meshc.tools.repl.input import Lines
from meshc.tools.repl.input_parsing import DISPLAY_PATH
from meshc.tools.repl.session import Prepared, Session
from meshrt.cluster.repl.evaluation import Job, Outcome
from meshrt.system.crash_mode import shows_tracebacks
from meshrt.system.stdio import write_error, write_out
from meshrt.system.terminal import escape_lines, safe_line

BANNER = "Mesh REPL v{} (type :help for commands)\n"
_REPLACED = (
    "  replaces the earlier `{}`; to define several clauses, separate them with `;` in one input\n"
)


class Backend(Protocol):
    """An evaluator for inputs, either in this OS process or on a remote node."""

    async def run(self, job: Job, text: str) -> Outcome:
        """Evaluate a compiled input. `text` is its source, which a remote node logs."""

    async def query(self, command: str, argument: str) -> str:
        """Run a query of `meshrt.cluster.repl.process_queries`, and return its output."""

    def interrupt(self) -> None:
        """Interrupt the current evaluation."""

    async def close(self) -> None:
        """Release the backend after its last input."""


class Quit(Exception):
    """Raised to exit the REPL."""


class Shell:
    """The read-eval-print loop of one session.

    Args:
        session: Compiles the inputs.
        machine: Evaluates the inputs.
        lines: Reads the inputs.
        color: Whether diagnostics use colours.
        files: Rereads the project's modules.
        documentation: Prints a standard library name's documentation, and returns whether it
            exists.
        connected: Returns a new session on a node and its backend, or raises ProjectError.
        command: Runs an input that starts with a colon.
    """

    def __init__(
        self,
        session: Session,
        machine: Backend,
        lines: Lines,
        *,
        color: bool,
        files: Callable[[], list[InputFile]],
        documentation: Callable[[str], bool],
        connected: Callable[[str], Awaitable[tuple[Session, Backend]]],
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
        """Evaluate inputs until the end of input, and return the exit status.

        The status is 1 if an input failed in a non-interactive session.
        """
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
                # An internal error must not destroy the session's state.
                if shows_tracebacks():
                    write_error(traceback.format_exc())
                self.error(f"internal compiler error: {type(failure).__name__}: {failure}")
        if self.lines.interactive:
            write_out("Goodbye!\n")
        return 1 if self.failed and not self.lines.interactive else 0

    def interrupt(self) -> None:
        """Interrupt the input that is being compiled or evaluated."""
        self._stopped = True
        self.machine.interrupt()

    async def connect(self, node: str) -> None:
        """Switch to a new, empty session on `node`, or back to the original one if `node` is "".

        Raises ProjectError.
        """
        before = self.machine
        self.session, self.machine = await self._connected(node) if node else self._home
        if before is not self._home[1]:
            await before.close()

    async def close(self) -> None:
        """Close the current backend and the original one."""
        await self.connect("")
        await self.machine.close()

    async def evaluate(self, text: str) -> bool:
        """Evaluate an input and print its value or error. Return whether it succeeded."""
        source = Source(DISPLAY_PATH, text)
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
        """Run one prepared part of an input, and return whether it succeeded.

        With `quiet`, do not print the names that it defines.
        """
        for warning in limited(prepared.warnings):
            write_error(render(warning, color=self._color) + "\n")
        outcome = await self.machine.run(prepared.job, text)
        if outcome.kind != "value":
            self.failed = True
            messages = {"exit": f"exit({outcome.text})", "signal": outcome.text or "stopped"}
            if outcome.kind in messages:
                self.error(messages[outcome.kind])
            return False
        replaced = {n for n, binding in self.session.names.items() if binding.is_function}
        self.session.accept(prepared)
        if prepared.prints_value:
            value = outcome.text
            if prepared.arity is not None:
                value = f"<fn/{prepared.arity}>"
            elif value.startswith("#") and not value.startswith("#{"):
                value = f"<{prepared.type}>"
            write_out(escape_lines(f"{value} :: {prepared.type}\n"))
        elif not quiet:
            for name, binding in prepared.defines.items():
                if binding.is_defined:
                    write_out(f"Defined: {name}{' :: ' + binding.type if binding.type else ''}\n")
                    if binding.is_function and name in replaced:
                        write_out(_REPLACED.format(name))
        return True

    def error(self, text: str) -> None:
        """Report an error as one escaped line, and mark the session as failed."""
        self.failed = True
        write_error(f"Error: {safe_line(text)}\n")

    def report(self, failure: CompilationFailed | ProjectError) -> None:
        """Print the errors of an input, and mark the session as failed."""
        if isinstance(failure, ProjectError):
            self.error(str(failure))
            return
        self.failed = True
        for diagnostic in limited(failure.diagnostics):
            write_error(render(diagnostic, color=self._color) + "\n")
