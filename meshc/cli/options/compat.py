"""Command-line arguments of `meshc compat`."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "check that two builds can run in one cluster"
DESCRIPTION = (
    "Compare two versions of a program before a rolling upgrade. Each difference in entities, "
    "services, workflows, steps, signals, remotely callable functions, names, groups and their "
    "types is reported as safe, staged or breaking, with advice. The exit status is 0 if all "
    "differences are safe, 3 if one is staged, and 1 if one is breaking or a program has errors."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("old", metavar="OLD", help="the deployed project directory or .mpl file")
    parser.add_argument("new", metavar="NEW", help="the project directory or .mpl file to deploy")
    parser.add_argument(
        "--strict", action="store_true", help="exit with 1 instead of 3 if a difference is staged"
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.compat import compat

    return compat(options.old, options.new, strict=options.strict, no_color=options.no_color)
