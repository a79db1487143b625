"""Command lines: the way to each command. What one takes stands in its module of
`meshc.cli.options`, which is loaded when it is named."""

from __future__ import annotations

import argparse
import sys
from importlib import import_module
from typing import Any, NoReturn

from meshc.cli.parser import USAGE_ERROR, Parser, UsageError

COMMANDS = (
    *("run", "check", "build", "test", "fmt", "verify", "repl", "explain", "doc", "lsp"),
    *("dap", "init", "python", "stubs", "deps", "publish", "migrate", "cluster", "observe"),
)
"""In the order of the help. Each module has `HELP` and `DESCRIPTION`, `add_options(parser)`, and
`execute(options)`, which gives the exit status."""


class _Version(argparse.Action):
    """`--version`: looking the version up takes longer than a small compilation, so it is
    done only when asked for."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object) -> NoReturn:
        from importlib.metadata import PackageNotFoundError, version

        try:
            text = version("mesh-lang-py")
        except PackageNotFoundError:
            text = "unknown"
        sys.stdout.write(f"meshc {text}\n")
        parser.exit(0)


def execute(arguments: list[str]) -> int:
    """Parse `arguments` and run the command they name; gives the exit status."""
    try:
        if not arguments or arguments[0] not in COMMANDS:
            return _without_command(arguments)
        name, *given = arguments
        program_arguments: list[str] = []
        if name == "run" and "--" in given:
            at = given.index("--")
            given, program_arguments = given[:at], given[at + 1 :]
        command, parser = _command(name)
        options, unknown = parser.parse_known_args(given)
        if unknown:
            advice = "What follows `--` is for the program: meshc run PATH -- ARGS..."
            mistake = f"unrecognized arguments: {' '.join(unknown)}"
            parser.error(mistake, advice if name == "run" else "")
        options.program_arguments = program_arguments
        try:
            status: int = command.execute(options)
            return status
        except UsageError as misuse:
            parser.error(str(misuse))
    except SystemExit as leaving:
        return leaving.code if isinstance(leaving.code, int) else USAGE_ERROR


def _command(name: str) -> tuple[Any, Parser]:
    """The module of a command, and its parser."""
    command = import_module(f"meshc.cli.options.{name}")
    parser = Parser(prog=f"meshc {name}", description=command.DESCRIPTION)
    command.add_options(parser)
    return command, parser


def _without_command(arguments: list[str]) -> int:
    """What else a command line may ask for: help or the version; or it is wrong."""
    parser = Parser(prog="meshc", description="Compile and run Mesh programs.")
    parser.add_argument(
        "-V", "--version", action=_Version, nargs=0, help="show the version and exit"
    )
    commands = parser.add_subparsers(metavar="COMMAND", required=True, parser_class=Parser)
    for name in COMMANDS:
        commands.add_parser(name, help=import_module(f"meshc.cli.options.{name}").HELP)
    topics = commands.add_parser("help", help="show the help of a command")
    topics.add_argument("topic", metavar="COMMAND", nargs="?")
    topic = parser.parse_args(arguments).topic
    if topic is None:
        parser.print_help()
    elif topic in COMMANDS:
        _command(topic)[1].print_help()
    else:
        parser.error(f"there is no command '{topic}'")
    return 0
