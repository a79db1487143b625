"""Command dispatch.

Each command defines its arguments in a module of `meshc.cli.options`, which is imported on demand.
"""

import argparse
import io
import sys
from importlib import import_module
from typing import Any

from meshc import __version__
from meshc.cli.parser import USAGE_ERROR, Parser, UsageError
from meshc.reporting.reporter import Reporter
from meshrt.system import settings
lazy from meshrt.system.platforms import require_posix

GROUPS = {
    "get started": ("init", "run", "test", "doc"),
    "write code": ("check", "fmt", "verify", "repl", "explain"),
    "use packages and Python": ("deps", "publish", "python", "stubs"),
    "deploy": ("build", "compat", "token", "migrate"),
    "operate a cluster": ("observe", "workflows", "entities", "call", "cluster", "store"),
    "connect an editor": ("lsp", "dap"),
}
"""The command names by task, in the order of `--help`."""

COMMANDS = tuple(name for names in GROUPS.values() for name in names)
"""The command names. Each has a module that defines `HELP`, `DESCRIPTION`, `add_options(parser)`
and `execute(options)`, which returns the exit status.
"""

_INTRODUCTION = """\
Compile and run Mesh programs. To create and run a first one:

  meshc init app && meshc run app"""

_FURTHER_HELP = """\
`meshc help COMMAND` lists the options of a command.
`meshc doc --html DIR` writes the guide and the reference as a website."""

# These fork, control a terminal, open a store, or check the paths of a package by POSIX's rules.
_POSIX_COMMANDS = ("test", "verify", "repl", "deps", "publish", "entities", "workflows", "store")


def execute(arguments: list[str]) -> int:
    """Parse `arguments`, run the command, and return the exit status."""
    if arguments[:1] != ["run"]:
        _write_utf_8()
    try:
        if not arguments or arguments[0] not in COMMANDS:
            return _without_command(arguments)
        name, *command_arguments = arguments
        program_arguments: list[str] = []
        if name == "run" and "--" in command_arguments:
            at = command_arguments.index("--")
            program_arguments = command_arguments[at + 1 :]
            del command_arguments[at:]
        command, parser = load_command(name)
        options, unknown = parser.parse_known_args(command_arguments)
        if unknown:
            advice = "Pass arguments to the program after `--`: meshc run PATH -- ARGS..."
            mistake = f"unrecognized arguments: {' '.join(unknown)}"
            parser.error(mistake, _completion(parser, unknown) or (advice if name == "run" else ""))
        options.program_arguments = program_arguments
        # The loader checks the settings of `run`, and reports them in the program's log format.
        if name != "run" and not _check_settings(json=getattr(options, "json", False)):
            return 1
        if sys.platform == "win32" and (feature := _posix_feature(name, options)):
            require_posix(feature)
        try:
            status: int = command.execute(options)
            return status
        except UsageError as misuse:
            parser.error(str(misuse))
    except SystemExit as leaving:
        return leaving.code if isinstance(leaving.code, int) else USAGE_ERROR


def _posix_feature(name: str, options: argparse.Namespace) -> str:
    """Return the part of a command line that does not work on Windows, or ""."""
    if name in _POSIX_COMMANDS:
        return f"`meshc {name}`"
    flags = (flag for flag in ("watch", "nodes") if name == "run" and getattr(options, flag))
    return next((f"`meshc run --{flag}`" for flag in flags), "")


def _write_utf_8() -> None:
    """Write UTF-8, as a Mesh program does, because the locale's encoding may lack a character."""
    if isinstance(sys.stdout, io.TextIOWrapper) and sys.stdout.encoding != "utf-8":
        sys.stdout.reconfigure(encoding="utf-8", errors=sys.stdout.errors)


def _completion(parser: Parser, unknown: list[str]) -> str:
    """Return a suggestion if an unknown argument is the start of an option, or else ""."""
    starts = tuple(text.partition("=")[0] for text in unknown if text.startswith("--"))
    for option in parser._option_string_actions:
        if option.startswith(starts):
            return f"Did you mean `{option}`?"
    return ""


def _check_settings(*, json: bool) -> bool:
    """Return whether the settings are valid. Report the error or the warnings."""
    reporter = Reporter(json=json, no_color=True)
    try:
        for warning in settings.check():
            reporter.status(f"warning: {warning}")
    except settings.InvalidSetting as error:
        reporter.failure(str(error))
        return False
    return True


def load_command(name: str) -> tuple[Any, Parser]:
    """Return the options module and the argument parser of a command."""
    command = import_module(f"meshc.cli.options.{name}")
    parser = Parser(prog=f"meshc {name}", description=command.DESCRIPTION)
    command.add_options(parser)
    return command, parser


def _command_list() -> str:
    """Return the commands with their summaries, under the titles of their groups."""
    lines = []
    for title, names in GROUPS.items():
        lines += ["", f"{title}:"]
        lines += [f"  {name:11}{import_module(f'meshc.cli.options.{name}').HELP}" for name in names]
    return "\n".join(lines[1:])


def main_parser() -> Parser:
    """Return the parser of the global options and of `meshc help`."""
    parser = Parser(
        prog="meshc",
        usage="meshc [-h] [-V] COMMAND ...",
        description=f"{_INTRODUCTION}\n\n{_command_list()}",
        epilog=_FURTHER_HELP,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "-V",
        "--version",
        action="version",
        version=f"meshc {__version__}",
        help="show the version and exit",
    )
    # argparse cannot group subcommands, so the description lists them.
    commands = parser.add_subparsers(
        prog="meshc", metavar="COMMAND", required=True, parser_class=Parser, help=argparse.SUPPRESS
    )
    for name in COMMANDS:
        commands.add_parser(name)
    topics = commands.add_parser("help")
    topics.add_argument("topic", metavar="COMMAND", nargs="?")
    return parser


def _without_command(arguments: list[str]) -> int:
    """Handle a command line without a known command: print help, the version or a usage error."""
    parser = main_parser()
    topic = parser.parse_args(arguments).topic
    if topic is None:
        parser.print_help()
    elif topic in COMMANDS:
        load_command(topic)[1].print_help()
    else:
        parser.error(f"unknown command '{topic}'")
    return 0
