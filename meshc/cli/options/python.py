"""`meshc python`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "print a declaration of a Python function"
DESCRIPTION = (
    "Print a declaration of a Python function, class or value to start from. Its package is "
    "imported for that."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("name", metavar="NAME", help="such as requests.get")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.python import python

    return python(options.name)
