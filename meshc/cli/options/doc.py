"""`meshc doc`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "show the documentation of the library"
DESCRIPTION = (
    "Show the documentation of a library function (String.split) or module "
    "(String); without a name, or with `modules`, list the modules. With --html, write a "
    "website of the guide, the library and the project."
)


def add_options(parser: Parser) -> None:
    parser.add_argument("name", metavar="NAME", nargs="?", help="such as String.split or String")
    parser.add_argument("--html", metavar="DIR", help="write a website, and show nothing here")
    parser.add_argument(
        "--project",
        metavar="PATH",
        help="the project to be in the website; by default that of the current directory, if any",
    )
    parser.add_argument("--no-color", action="store_true", help="without colours")


def execute(options: argparse.Namespace) -> int:
    if options.html is not None:
        from meshc.cli.commands.doc_html import site

        return site(options.html, options.project, no_color=options.no_color)
    from meshc.cli.commands.doc import doc

    return doc(options.name, no_color=options.no_color)
