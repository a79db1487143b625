"""Command-line arguments of `meshc stubs`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.stubs import stubs

HELP = "generate Python type stubs for a project"
DESCRIPTION = (
    "Generate type stubs (.pyi files), so that type checkers can check Python code that imports a "
    "Mesh project."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("path", metavar="PATH", help="a project directory or a .mpl file")
    parser.add_argument(
        "-o",
        "--output",
        metavar="DIR",
        help="directory for the stub package (default: write the stubs next to the source files)",
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    return stubs(options.path, options.output, no_color=options.no_color)
