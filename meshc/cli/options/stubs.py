"""`meshc stubs`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "write type stubs for Python code that uses a project"
DESCRIPTION = (
    "Write type stubs (.pyi files) of the package by which Python code uses a project. "
    "Type checkers find its classes and functions there."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("path", metavar="DIR", help="a project directory or a .mpl file")
    parser.add_argument(
        "-o",
        "--output",
        metavar="DIR",
        help="where the package belongs; by default beside the project's files",
    )
    parser.add_argument("--no-color", action="store_true", help="diagnostics without colours")


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.stubs import stubs

    return stubs(options.path, options.output, no_color=options.no_color)
