"""Command-line arguments of `meshc python`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.python import python

HELP = "generate Mesh declarations for Python code"
DESCRIPTION = (
    "Print Mesh declarations for a Python module, function, class or value. This imports its "
    "package, from the current directory only if none is installed. The types come from "
    "annotations or .pyi files."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "name", metavar="NAME", help="qualified Python name, such as llm or requests.get"
    )


def execute(options: argparse.Namespace) -> int:
    return python(options.name)
