"""Command-line arguments of `meshc token`."""

import argparse

from meshc.cli.parser import Parser, add_cookie, duration, non_empty_text
lazy from meshc.cli.commands.token import token

HELP = "create a token that lets a client make only some calls"
DESCRIPTION = (
    "Print a token, which a client uses in place of the cookie: set MESH_TOKEN to it. Example: "
    "meshc token --name web --allow 'Account.deposit,checkout' --ttl 30d"
)


def add_options(parser: Parser) -> None:
    parser.usage = "meshc token --name NAME --allow GRANT,... [OPTIONS]"
    parser.epilog = (
        "A GRANT is an entity, a service or a workflow, or one of their operations: a handler such "
        "as Account.deposit, Account.keys, or checkout.start, .result, .status, .signal, .cancel, "
        ".resume, .read, .runs or .schedule. Group.subscribe and Group.publish are for groups. "
        "These two and .signal can end with :TEXT or :PREFIX*, as in checkout.signal:address."
    )
    parser.add_argument(
        "--name",
        required=True,
        help="the name by which the nodes log the token, and by which you can revoke it",
    )
    parser.add_argument(
        "--allow",
        required=True,
        action="append",
        type=non_empty_text,
        metavar="GRANT,...",
        help="the operations that the client may use (repeatable)",
    )
    parser.add_argument(
        "--ttl",
        type=duration,
        default="30d",
        metavar="DURATION",
        help="the time until the token expires, such as 15m, 12h or 365d (default: 30d)",
    )
    add_cookie(parser)
    parser.add_argument(
        "--project",
        metavar="PATH",
        type=non_empty_text,
        help="check the grants against this program (default: the project of the current "
        "directory; without one, the grants are not checked)",
    )


def execute(options: argparse.Namespace) -> int:
    return token(options)
