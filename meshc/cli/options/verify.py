"""`meshc verify`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, add_jobs

HELP = "check, look at the form, and test: for continuous integration"
DESCRIPTION = (
    "Do in one go what `meshc check`, `meshc fmt --check` and `meshc test` do, and fail if one of "
    "them does. Where GITHUB_ACTIONS is set, findings are shown at the lines of the change."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "path", metavar="DIR", nargs="?", default=".", help="the project (the current directory)"
    )
    add_jobs(parser)
    parser.add_argument("--no-color", action="store_true", help="without colours")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.verify import verify

    return verify(options.path, jobs=options.jobs, no_color=options.no_color)
