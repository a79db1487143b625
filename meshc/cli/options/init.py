"""Command-line arguments of `meshc init`."""

import argparse

from meshc.cli.parser import Parser
lazy from meshc.cli.commands.init import create

HELP = "create a new project"
DESCRIPTION = (
    "Create a project in a new directory, with a `mesh.toml`, a program, a module and a test. The "
    "package is named after the directory. The command warns if other projects could not use that "
    "name in a dependency."
)
DATABASES = "sqlite", "postgres"


def add_options(parser: Parser) -> None:
    parser.epilog = (
        "`--deploy kubernetes` needs the template `cluster` or `durable`, and the pods need "
        "PostgreSQL. NAME then also names the Kubernetes objects. It must have at most 57 "
        "lowercase letters, digits and hyphens, start with a letter, and not end with a hyphen."
    )
    parser.add_argument("name", metavar="NAME", help="directory to create")
    # docs/reference/compatibility.md describes this option. `--template cluster` replaces it.
    parser.add_argument("--clustered", action="store_true", help=argparse.SUPPRESS)
    parser.add_argument(
        "--template",
        metavar="TEMPLATE",
        help="start from an application with tests: `cluster` (game rooms with an entity, an HTTP "
        "API and a simulation), `durable` (a shop that also has a view, a workflow, an "
        "idempotent HTTP operation and a metric), or `todo-api` (a web service with SQL "
        "tables, a rate limit for writes and a Dockerfile)",
    )
    parser.add_argument(
        "--deploy",
        choices=["docker", "kubernetes"],
        help="add a Dockerfile and a .dockerignore; `kubernetes` also adds manifests with "
        "instructions in `deploy`",
    )
    parser.add_argument(
        "--db",
        type=_database,
        metavar="DB",
        help="database for `todo-api`: `sqlite` (default), or `postgres`, which adds a migration "
        "and a cron job and can run on several machines",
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
