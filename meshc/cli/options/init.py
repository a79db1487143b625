"""Command-line arguments of `meshc init`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.init import create

HELP = "create a new project"
DESCRIPTION = "Create a new project with an example program and tests."
DATABASES = "sqlite", "postgres"


def add_options(parser: Parser) -> None:
    parser.add_argument("name", metavar="NAME", help="directory to create")
    # docs/reference/compatibility.md describes this option. `--template cluster` replaces it.
    parser.add_argument("--clustered", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument(
        "--template",
        metavar="TEMPLATE",
        help="start from a template: cluster (an entity on one or more nodes), durable (also a "
        "view and a workflow), or todo-api (SQL tables)",
    )
    parser.add_argument(
        "--deploy",
        choices=["docker", "kubernetes"],
        help="add a Dockerfile, and with kubernetes also manifests",
    )
    parser.add_argument(
        "--db",
        type=_database,
        metavar="DB",
        help="database for todo-api: sqlite (default), or postgres to run on several machines",
    )


def execute(options: argparse.Namespace) -> int:
    return create(options.name, options.clustered, options.template, options.db, options.deploy)


def _database(text: str) -> str:
    if text not in DATABASES:
        possible = ", ".join(DATABASES)
        raise argparse.ArgumentTypeError(
            f"invalid value '{text}' for '--db <DB>' [possible values: {possible}]"
        )
    return text
