"""Command-line arguments of `meshc lsp`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.lsp import lsp

HELP = "start the language server"
DESCRIPTION = (
    "Start the language server, which uses the Language Server Protocol on standard input and "
    "output. Editors run this command automatically. It needs no settings, and finds the project "
    "of each file regardless of the working directory. It shows a doc comment as plain text if "
    "that contains HTML, an image, or a link with a scheme other than http, https and mailto."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "--stdio", action="store_true", help="ignored, because stdio is the only transport"
    )


def execute(options: argparse.Namespace) -> int:
    return lsp()
