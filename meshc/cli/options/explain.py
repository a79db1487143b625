"""Command-line arguments of `meshc explain`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.explain import explain

HELP = "explain an error or warning code"
DESCRIPTION = "Explain an error or warning code, with an example. Without a code, list all codes."


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "code",
        metavar="CODE",
        nargs="?",
        help="diagnostic code; E0012, e12 and 12 name the same one",
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    return explain(options.code, no_color=options.no_color)
