"""Command-line arguments of `meshc migrate`."""

import argparse

from meshc.cli.parser import Parser, UsageError
lazy from meshc.cli.commands.migrate import migrate

HELP = "apply or roll back database migrations"
DESCRIPTION = (
    "Manage the migrations in DIR/migrations. `up` (the default) applies pending migrations, "
    "`down` rolls back the last one, `status` lists them, and `generate` creates a new one. "
    "$DATABASE_URL specifies the database as for `Pool.open`, such as sqlite:todo.db. DIR defaults "
    "to the current directory."
)


def add_options(parser: Parser) -> None:
    parser.usage = "meshc migrate [DIR] [up | down | status | generate NAME]"
    parser.add_argument("words", metavar="ACTION", nargs="*", help=argparse.SUPPRESS)


def execute(options: argparse.Namespace) -> int:
    words: list[str] = options.words
    actions = ("up", "down", "status", "generate")
    # A directory may have the name of an action.
    if not words or words[0] == "generate" or (words[0] in actions and len(words) == 1):
        words = [".", *words]
    if len(words) == 1:
        words = [*words, "up"]
    directory, action, *rest = *words, ""
    if action not in actions or len(rest) > (2 if action == "generate" else 1):
        wrong = rest[-2] if action in actions else action
        raise UsageError(f"unexpected '{wrong}'")
    return migrate(directory, action, rest[0])
