"""`meshc repl`: set up and run a REPL session."""

import argparse
import os
import signal
import sys
import termios
from collections.abc import Generator
from contextlib import suppress
from functools import cached_property, partial
from typing import Any

import trio

from meshc import __version__
from meshc.build.pipeline import package_code
from meshc.discovery import InputFile, ProjectError, discover, project_root
from meshc.modules.blocks import split_files
from meshc.modules.project import package_name, python_setup, written_entry
from meshc.reporting.reporter import Reporter
from meshc.tools.repl.commands import command
from meshc.tools.repl.input import Complete, Lines
from meshc.tools.repl.input.history import History, history_path
from meshc.tools.repl.input.pipe import Pipe
from meshc.tools.repl.input.terminal_lock import FOREGROUND
from meshc.tools.repl.session import Session
from meshc.tools.repl.shell import BANNER, Backend, Shell
from meshrt.cluster.repl.evaluation import Evaluator, Job, Outcome
from meshrt.process.api import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.program.startup import run
from meshrt.python.imports.project_package import offer
from meshrt.system.crash_mode import show_values_by_default
from meshrt.system.line_reader import STANDARD_INPUT
from meshrt.system.loading.loader import PACKAGE, PYTHON_ATTRIBUTE, declare_client, install
from meshrt.system.settings import CONNECT
from meshrt.system.stdio import OUTPUT, write_out
lazy from meshc.cli.commands.doc import doc
lazy from meshc.cli.commands.repl_remote import RemoteEvaluator
lazy from meshc.cli.node_client import cookie_source
lazy from meshc.tools.repl.completion import complete
lazy from meshc.tools.repl.input.interactive import InteractiveInput
lazy from meshrt.cluster.admin.admin_client import AdminRequestError
lazy from meshrt.cluster.repl.process_queries import run_command
lazy from meshrt.cluster.repl.tracing import Tracer
lazy from meshrt.cluster.wire.cookies import NoCookie


class LocalEvaluator:
    """The REPL backend that evaluates inputs in this OS process."""

    def __init__(self) -> None:
        self.evaluator = Evaluator()

    @cached_property
    def _tracer(self) -> Tracer:
        return Tracer(_print_trace)

    async def run(self, job: Job, text: str) -> Outcome:
        """Evaluate a compiled input and return its outcome."""
        done = trio.Event()
        outcomes: list[Outcome] = []

        def note(outcome: Outcome) -> None:
            outcomes.append(outcome)
            done.set()

        with FOREGROUND:
            self.evaluator.run(job, note)
            await done.wait()
        return outcomes[0]

    async def query(self, command: str, argument: str) -> str:
        """Run a process inspection command and return its output."""
        assert self.evaluator.process is not None
        return run_command(self.evaluator.process, self._tracer, command, argument)

    def interrupt(self) -> None:
        """Interrupt the current evaluation."""
        # A signal handler calls this, possibly while the dispatcher is about to sleep.
        if scheduler.token is not None:
            scheduler.token.run_sync_soon(self.evaluator.interrupt)

    async def close(self) -> None:
        """Do nothing: the evaluator stops when this OS process exits."""


def _print_trace(text: str) -> None:
    """Print trace output without blocking any process."""
    with suppress(OSError, ValueError):
        OUTPUT.write(sys.stdout, text, True)


def repl(options: argparse.Namespace) -> int:
    """Run a REPL session and exit with its status. Return 1 if it cannot be set up."""
    reporter = Reporter(no_color=options.no_color)
    path = options.path
    is_file = path is not None and os.path.isfile(path)
    root = path if path is not None and not is_file else project_root(os.getcwd())
    files = partial(modules_of, None if is_file else root)
    try:
        if path is not None and not os.path.exists(path):
            raise ProjectError(f"'{path}' does not exist")
        project = None if is_file or root is None else discover(root, packages=False)
        python = None if project is None else python_setup(project)
        session = Session(files())
    except ProjectError as error:
        return reporter.failure(str(error))
    show_values_by_default()
    install(package_code({PYTHON_ATTRIBUTE: python}))
    # The finder of the session's modules would provide an empty package.
    __import__(PACKAGE)
    if project is not None:
        offer(package_name(project))
    if CONNECT.is_set():
        # The user may import entities long before the input that starts the client.
        declare_client()
    local_evaluator = LocalEvaluator()
    lines = lines_for(lambda before: complete(shell.session, before))

    async def connect_to_node(node: str) -> tuple[Session, Backend]:
        try:
            machine = RemoteEvaluator(node, cookie_source(options, node))
            return Session(files(), await machine.open()), machine
        except (AdminRequestError, NoCookie) as error:
            raise ProjectError(str(error)) from None

    shell = Shell(
        session,
        local_evaluator,
        lines,
        color=reporter.color,
        files=files,
        command=command,
        documentation=lambda name: doc(name, no_color=options.no_color) == 0,
        connected=connect_to_node,
    )
    status = 0

    async def console() -> None:
        nonlocal status
        if options.node is not None:
            try:
                await shell.connect(options.node)
            except ProjectError as error:
                status = reporter.failure(str(error))
                scheduler.hooks.end(status)
                return
        if lines.interactive:
            write_out(BANNER.format(__version__))
            signal.signal(signal.SIGINT, lambda _number, _frame: shell.interrupt())
            STANDARD_INPUT.read = FOREGROUND.read
        if is_file:
            await command(shell, f":load {path}")
        status = await shell.run()
        await shell.close()
        scheduler.hooks.end(status)

    def start(me: Process) -> Generator[Any, Any]:
        scheduler.nursery.start_soon(console)
        return local_evaluator.evaluator.live(me)

    settings = termios.tcgetattr(0) if os.isatty(0) else None
    runtime_status = run(start)
    lines.close()
    if settings is not None:
        termios.tcsetattr(0, termios.TCSADRAIN, settings)
    sys.stdout.flush()
    sys.stderr.flush()
    # Exit immediately, because the reader thread may still be blocked on input.
    os._exit(runtime_status or status)


def modules_of(root: str | None) -> list[InputFile]:
    """Return the importable modules of a project. Raises ProjectError."""
    if root is None:
        return []
    inputs = discover(os.path.relpath(root))
    entry = written_entry(inputs)
    return [file for file in split_files(inputs.files) if file.relative != entry]


def lines_for(completion: Complete) -> Lines:
    """Return the line editor on a terminal, and a simple line reader otherwise."""
    if not all(stream is not None and stream.isatty() for stream in (sys.stdin, sys.stdout)):
        return Pipe()
    return InteractiveInput(History(history_path()), completion)
