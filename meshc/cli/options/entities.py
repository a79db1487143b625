"""Command-line arguments of `meshc entities`."""

import argparse

from meshc.cli.parser import Parser, UsageError, add_number, non_empty_text, whole_number
lazy from meshc.cli.commands.entities import entities
lazy from meshc.manifest.schema import is_name

HELP = "inspect, repair and upgrade stored entities"
DESCRIPTION = (
    "Inspect, repair and upgrade the entities in a store. The program can keep running. "
    "$MESH_STORE specifies the store, which defaults to .mesh/store.db in the current directory. "
    "The command never creates a store."
)

_ACTIONS = {
    "list": "count the entities of each type, or list the keys of one type",
    "show": "show the state and the pending messages of an entity",
    "failed": "list the stored messages whose handlers have failed",
    "views": "show whether each view is complete, and the progress of its fill",
    "retry": "deliver failed messages again now",
    "discard": "remove stored messages without delivering them",
    "delete": "remove the states and the named timers of entities",
    "upgrade": "make the running program rewrite all states that have an old type",
    "set-package": "assign the store to a package that was renamed",
}
_DETAILS = {
    "list": "Without TYPE, the counts are by entity type and state type. With it, each key has the "
    "type and the size of its state.",
    "show": "In a state above 2 MiB, each large collection is cut off, and the field `state_note` "
    "says so. Times are in UTC.",
    "failed": "The oldest come first, each with its id, status, attempts, last error and next "
    "attempt. A message must match all filters.",
    "views": "The output also counts the rows that another build has written (`other_build`), and "
    "names the nodes whose builds differ and any other obstacle. The exit status is 1 if the fill "
    "has failed for an entity.",
    "retry": "Pass a filter or --all. The command does not wait for the handlers. A message that "
    "was set aside is set aside again if it crashes its node once more.",
    "discard": "Pass a filter or --all. `discarded` is less than `selected` if the program has "
    "handled some of the messages first.",
    "delete": "With --yes, an entity that changes during the command is deleted too, unless it no "
    "longer matches --state-type. The exit status is 1 if an entity is kept, which the output "
    "lists under `failed`.",
    "upgrade": "The exit status is 1 if an owner could not upgrade a state. You can interrupt the "
    "command and run it again.",
    "set-package": "Stop the old program first.",
}
_MESSAGE_ACTIONS = ("failed", "retry", "discard")
_DESTRUCTIVE_ACTIONS = ("discard", "delete", "set-package")


def add_options(parser: Parser) -> None:
    actions = parser.add_subparsers(
        dest="action", metavar="ACTION", required=True, parser_class=Parser
    )
    for name, text in _ACTIONS.items():
        action = actions.add_parser(
            name, help=text, description=f"{text.capitalize()}. {_DETAILS[name]}"
        )
        if name == "set-package":
            action.add_argument("name", metavar="NAME", help="the package name in mesh.toml")
        elif name != "views":
            _add_selection(action, name)
        if name in ("upgrade", "delete"):
            add_number(action, "--timeout-ms", 15_000, "fail after N milliseconds without progress")
        if name not in ("upgrade", "set-package"):
            changes = name in ("retry", *_DESTRUCTIVE_ACTIONS)
            action.add_argument(
                "--limit",
                type=whole_number("a positive integer"),
                default=20 if changes else 100,
                metavar="N",
                help="show at most N keys or messages (default: %(default)s)"
                + ("; the action still applies to all that match" if changes else ""),
            )
        if name in _DESTRUCTIVE_ACTIONS:
            action.add_argument(
                "--yes",
                action="store_true",
                help="do not ask for confirmation (required without a terminal)",
            )
        if name in ("retry", *_DESTRUCTIVE_ACTIONS):
            action.add_argument(
                "--dry-run", action="store_true", help="only show what would be changed"
            )
        action.add_argument(
            "--json",
            action="store_true",
            help="print one JSON object, in which states, messages and ids from 2^53 are strings",
        )


def _add_selection(action: Parser, name: str) -> None:
    action.add_argument(
        "type",
        metavar="TYPE",
        type=non_empty_text,
        nargs=None if name in ("show", "delete") else "?",
        help="the stored name of an entity type, such as Main.Account, or Account if that "
        "is unique",
    )
    if name == "list":
        action.add_argument("--after", metavar="KEY", help="start after this key")
    elif name == "upgrade":
        action.add_argument(
            "--all",
            action="store_true",
            help="also rewrite the states that have the current type, so that a later change of a "
            "default does not affect them",
        )
    else:
        action.add_argument(
            "key",
            metavar="KEY",
            nargs="?",
            help="the key without quotes, if TYPE has keys (put -- before one that starts with -)",
        )
    if name in _MESSAGE_ACTIONS:
        _add_message_filters(action, name)
    if name == "delete":
        action.add_argument(
            "--prefix",
            type=non_empty_text,
            metavar="TEXT",
            help="select the string keys that start with TEXT",
        )
        action.add_argument(
            "--state-type",
            type=non_empty_text,
            metavar="NAME",
            help="select the states of this type",
        )
        action.add_argument("--all", action="store_true", help="select all entities of TYPE")
        action.add_argument(
            "--forget-ids",
            action="store_true",
            help="also remove the replies to requests with an `id:`, so that they can run again; "
            "with --all, also for the keys that have no state",
        )


def _add_message_filters(action: Parser, name: str) -> None:
    action.add_argument(
        "--id",
        type=whole_number("a message id", 2**63 - 1),
        action="append",
        metavar="N",
        help="select the message with this id (can be repeated); if one does not match, nothing is "
        "changed",
    )
    for option, metavar, text in (
        ("--handler", "NAME", "select the messages for this handler, as add_item for AddItem"),
        ("--timer", "NAME", "select the timers with this name"),
        ("--error", "TEXT", "select the messages whose last error contains TEXT (case matters)"),
    ):
        action.add_argument(option, type=non_empty_text, metavar=metavar, help=text)
    action.add_argument(
        "--status",
        choices=(
            "failed",
            "retrying",
            "set-aside",
            *(("pending", "held", "any") if name == "discard" else ()),
        ),
        default="failed",
        help="select the messages with this status (default: failed, which is retrying or "
        "set-aside)",
    )
    if name != "failed":
        action.add_argument("--all", action="store_true", help="select without another filter")


def execute(options: argparse.Namespace) -> int:
    if options.action == "list" and options.type is None and options.after is not None:
        raise UsageError("--after needs a TYPE")
    if options.action in ("retry", "discard") and not options.all:
        filters = options.type, options.id, options.handler, options.timer, options.error
        if not any(filters) and options.status not in ("retrying", "set-aside"):
            raise UsageError("select messages with TYPE or a filter such as --id, or pass --all")
    if options.action == "upgrade" and options.all and options.type is None:
        raise UsageError("--all needs a TYPE")
    if options.action == "delete" and options.all and options.key is not None:
        raise UsageError("--all cannot be combined with KEY")
    if options.action == "set-package" and not is_name(options.name):
        raise UsageError(f"not a package name: '{options.name}'")
    return entities(options)
