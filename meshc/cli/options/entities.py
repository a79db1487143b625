"""Command-line arguments of `meshc entities`."""

from __future__ import annotations

import argparse

from meshc.cli.parser import Parser, UsageError, whole_number

HELP = "inspect and upgrade stored entities"
DESCRIPTION = (
    "Inspect and upgrade the entities in a store. The program can keep running. $MESH_STORE "
    "specifies the store, which defaults to .mesh/store.db in the current directory."
)

_ACTIONS = {
    "list": "count the entities of each type, or list the keys of one type",
    "show": "show the state and the pending messages of an entity",
    "failed": "list the stored messages whose handlers have failed",
    "upgrade": "make the running program rewrite all states that have an old type",
}


def add_options(parser: Parser) -> None:
    actions = parser.add_subparsers(
        dest="action", metavar="ACTION", required=True, parser_class=Parser
    )
    for name, text in _ACTIONS.items():
        action = actions.add_parser(name, help=text, description=f"{text.capitalize()}.")
        if name != "failed":
            action.add_argument(
                "type",
                metavar="TYPE",
                nargs=None if name == "show" else "?",
                help="the stored name of an entity type, such as Main.Account",
            )
        if name == "show":
            action.add_argument("key", metavar="KEY", nargs="?", help="the key, if TYPE has keys")
        if name == "list":
            action.add_argument("--after", metavar="KEY", help="start after this key")
        if name == "upgrade":
            action.add_argument(
                "--timeout-ms",
                type=whole_number("a positive integer"),
                default=15_000,
                metavar="N",
                help="fail after N milliseconds without progress (default: 15000)",
            )
        else:
            action.add_argument(
                "--limit",
                type=whole_number("a positive integer"),
                default=100,
                metavar="N",
                help="show at most N keys or messages (default: 100)",
            )
        action.add_argument("--json", action="store_true", help="print JSON")


def execute(options: argparse.Namespace) -> int:
    if options.action == "list" and options.type is None and options.after is not None:
        raise UsageError("--after needs a TYPE")
    from meshc.cli.commands.entities import entities

    return entities(options)
