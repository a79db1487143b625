"""`meshc explain`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "explain the code of an error or warning"
DESCRIPTION = (
    "Explain the code of an error or warning, with an example; without a code, list them all."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("code", metavar="CODE", nargs="?", help="such as E0012")
    parser.add_argument("--no-color", action="store_true", help="without colours")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.explain import explain

    return explain(options.code, no_color=options.no_color)
