"""Command-line arguments of `meshc python`."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "generate a Mesh declaration for a Python function"
DESCRIPTION = (
    "Print a draft Mesh declaration for a Python function, class or value. This imports its "
    "package."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("name", metavar="NAME", help="qualified Python name, such as requests.get")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.python import python

    return python(options.name)
