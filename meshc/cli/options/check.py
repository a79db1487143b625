"""Command-line arguments of `meshc check`."""

import argparse

from meshc.cli.parser import Parser, UsageError, add_diagnostics
from meshc.discovery import ProjectError
from meshc.reporting.reporter import Reporter
lazy from meshc.cli.commands.check import check, inputs_at, watch

HELP = "report errors and warnings without building"
DESCRIPTION = (
    "Type-check a program and report errors and warnings without building it. A file of a project "
    "needs no `main` function to be checked."
)


def add_options(parser: Parser) -> None:
    add_diagnostics(parser)
    parser.add_argument(
        "--hints",
        action="store_true",
        help="also report unused names (H0001), messages that no `receive` arm matches (H0002) "
        "and services that can deadlock (H0003); hints do not fail the command",
    )
    parser.add_argument(
        "--python",
        action="store_true",
        help="also compare `@python` declarations with the annotations of the installed packages, "
        "and fail for a certain mismatch; this imports the packages in a subprocess",
    )
    parser.add_argument(
        "--tests", action="store_true", help="also check the test files and their support files"
    )
    parser.add_argument(
        "--watch",
        action="store_true",
        help="check again whenever files change, until Ctrl-C; cannot be combined with --json",
    )
    parser.add_argument("path", metavar="PATH", help="a project directory or a .mpl file")


def execute(options: argparse.Namespace) -> int:
    if options.watch:
        if options.json:
            raise UsageError("--json cannot be used with --watch")
        return watch(
            options.path,
            no_color=options.no_color,
            hints=options.hints,
            python=options.python,
            tests=options.tests,
        )
    reporter = Reporter(json=options.json, no_color=options.no_color)
    try:
        inputs = inputs_at(options.path, tests=options.tests)
    except ProjectError as error:
        return reporter.project_error(error)
    return check(inputs, reporter, hints=options.hints, python=options.python)
