"""`meshc check`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, UsageError, add_diagnostics
from meshc.cli.report import Reporter
from meshc.discovery import ProjectError, discover

HELP = "report errors and warnings, write nothing"
DESCRIPTION = "Report the errors and warnings of a program; write nothing."


def add_options(parser: Parser) -> None:
    add_diagnostics(parser)
    parser.add_argument(
        "--hints",
        action="store_true",
        help="also names that nothing uses, messages that nobody takes, calls that can hang",
    )
    parser.add_argument(
        "--python",
        action="store_true",
        help="also compare declarations of Python code with the packages, which are imported for "
        "it",
    )
    parser.add_argument(
        "--watch", action="store_true", help="check again whenever files change, until Ctrl-C"
    )
    parser.add_argument("path", metavar="PATH", help="a project directory or a .mpl file")


def execute(options: argparse.Namespace) -> int:
    if options.watch:
        if options.json:
            raise UsageError("--json is for programs, --watch is for people")
        from meshc.cli.commands.check import watch

        return watch(
            options.path, no_color=options.no_color, hints=options.hints, python=options.python
        )
    reporter = Reporter(json=options.json, no_color=options.no_color)
    try:
        inputs = discover(options.path)
    except ProjectError as error:
        return reporter.refusal(error)
    from meshc.cli.commands.check import check

    return check(inputs, reporter, hints=options.hints, python=options.python)
