"""`meshc lsp`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "serve an editor"
DESCRIPTION = (
    "The language server: it speaks the Language Server Protocol on standard input "
    "and output. Editors start it themselves."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "--stdio", action="store_true", help="accepted and ignored: there is no other way"
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.lsp import lsp

    return lsp()
