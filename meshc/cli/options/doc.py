"""Command-line arguments of `meshc doc`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.doc import doc
lazy from meshc.cli.commands.doc_html import site

HELP = "show standard library documentation"
DESCRIPTION = (
    "Show the documentation of the standard library. Without a name, or with `modules`, list the "
    "modules. With --html, generate a website for the manual, the standard library and the "
    "project."
)


def add_options(parser: Parser) -> None:
    parser.add_argument(
        "name",
        metavar="NAME",
        nargs="?",
        help="a function (`String.split`), a module (`String`), a built-in type (`RunStatus`), "
        "part of a function's name (`sort`), `prelude` for the functions without a module "
        "prefix, or `traits` for the methods of the built-in interfaces",
    )
    parser.add_argument(
        "--html",
        metavar="DIR",
        help="write the website to DIR; it needs no web server, so open DIR/index.html",
    )
    parser.add_argument(
        "--project",
        metavar="PATH",
        help="with --html: project to include (default: the one in the current directory, if any)",
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def execute(options: argparse.Namespace) -> int:
    if options.html is not None:
        return site(options.html, options.project, no_color=options.no_color)
    return doc(options.name, no_color=options.no_color)
