"""Command-line arguments of `meshc verify`."""

import argparse

from meshc.cli.parser import Parser, add_jobs
lazy from meshc.cli.commands.verify import verify

HELP = "run check, fmt --check and test"
DESCRIPTION = (
    "Run `meshc check`, `meshc fmt --check` and `meshc test`, and fail if any of them fails. The "
    "tests are skipped if the project has compile errors, and a project needs no test files. This "
    "command is intended for CI. If GITHUB_ACTIONS is set, it also reports errors, warnings, "
    "failed tests and unformatted files as GitHub annotations."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="project directory (default: .)"
    )
    add_jobs(parser)
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    return verify(options.path, jobs=options.jobs, no_color=options.no_color)
