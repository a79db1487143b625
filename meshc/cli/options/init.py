"""`meshc init`: what it takes."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser

HELP = "begin a project"
DESCRIPTION = "Make a directory with a project that runs and has tests."
DATABASES = "sqlite", "postgres"


def add_options(parser: Parser) -> None:
    parser.add_argument("name", metavar="NAME", help="the directory to be made")
    parser.add_argument(
        "--clustered", action="store_true", help="a program that runs on several machines"
    )
    parser.add_argument(
        "--template", metavar="TEMPLATE", help="a larger beginning: todo-api, a web service"
    )
    parser.add_argument(
        "--db",
        type=_database,
        metavar="DB",
        help="the database of todo-api: sqlite (the default) or postgres, for several machines",
    )


def execute(options: argparse.Namespace) -> int:
    from meshc.cli.commands.init import create

    return create(options.name, options.clustered, options.template, options.db)


def _database(text: str) -> str:
    if text not in DATABASES:
        possible = ", ".join(DATABASES)
        raise argparse.ArgumentTypeError(
            f"invalid value '{text}' for '--db <DB>' [possible values: {possible}]"
        )
    return text
