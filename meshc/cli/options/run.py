"""`meshc run`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.optimizer_options import add_optimizer_options, disabled_passes
from meshc.cli.parser import Parser, UsageError, add_diagnostics

PORT = "5678"
"""Where debuggers look by themselves."""

HELP = "compile a program in memory and run it"
DESCRIPTION = (
    "Compile a program in memory and run it. Its exit status and streams are the program's."
)


def add_options(parser: Parser) -> None:
    parser.usage = (
        "meshc run [--halt] [--pdb | --debug [PORT] | --profile FILE] [--json] [--no-color] "
        "[--no-optimize] [--disable-pass NAME] PATH [-- ARGS...]"
    )
    parser.epilog = "Arguments after -- go to the program."
    add_diagnostics(parser)
    add_optimizer_options(parser)
    parser.add_argument(
        "--halt",
        action="store_true",
        help="end a program that has started a node when main has returned and no actor is busy",
    )
    instrument = parser.add_mutually_exclusive_group()
    instrument.add_argument(
        "--pdb", action="store_true", help="look around with pdb where the program fails"
    )
    instrument.add_argument(
        "--debug",
        nargs="?",
        const=PORT,
        metavar="PORT",
        help=f"wait for a debugger, such as that of VS Code, at a port of this machine ({PORT})",
    )
    instrument.add_argument(
        "--profile", metavar="FILE", help="write to FILE what takes time, for python -m pstats"
    )
    parser.add_argument(
        "path", metavar="PATH", nargs="?", help="a project directory or a .mpl file"
    )


def execute(options: argparse.Namespace) -> int:
    if options.path is None and options.debug is not None and not options.debug.isdigit():
        # `--debug PATH`, without a port.
        options.path, options.debug = options.debug, PORT
    if options.path is None:
        raise UsageError("the following arguments are required: PATH")
    if options.debug is not None and not options.debug.isdigit():
        raise UsageError(f"argument --debug: not a port: '{options.debug}'")
    disabled = disabled_passes(options)
    if options.pdb or options.debug or options.profile:
        from meshc.cli.commands.run_debug import instrument

        if not instrument(options):
            return 1
    from meshc.cli.commands.run import run

    return run(
        options.path,
        options.program_arguments,
        options.halt,
        json=options.json,
        no_color=options.no_color,
        disabled=disabled,
    )
