"""Command-line arguments of `meshc store`."""

import argparse
import sys

from meshc.cli.parser import Parser, UsageError
lazy from meshc.cli.commands.store import store
lazy from meshrt.system.settings import STORE, InvalidSetting

HELP = "export, import and verify a store, or check a database engine"
DESCRIPTION = (
    "Export, import and verify the store of a program's entities and workflows, or check that a "
    "database engine can hold one. "
    "$MESH_STORE specifies the store, which defaults to .mesh/store.db in the current directory."
)

_ACTIONS = {
    "export": "write a consistent snapshot of the store as JSON Lines",
    "import": "fill a missing or empty store from an export, completely or not at all",
    "verify": "read every row with a build, and report the damaged or unreadable ones",
    "check": "run the conformance checks on an engine, in a scratch schema that touches no data",
}
_DETAILS = {
    "export": "The program can keep running. FILE appears only when it is complete, and only its "
    "owner can read it. After SIGKILL, a file .mesh-*.tmp remains beside it. Like `import` and "
    "`verify`, the command needs a constant amount of memory plus up to eight times the size of "
    "the largest row, however many rows there are.",
    "import": "The command refuses a file that is truncated, edited or from an unsupported "
    "version, and a store that has data, belongs to another package or is in use. A node that "
    "starts during an import waits for it, or on distributed SQL refuses the store.",
    "verify": "Each finding has its table, its key and the reason. The exit status is 1 if there "
    "is any. A state of an old type needs an `upgrade`, and a cast or a timer needs a handler with "
    "its types. A gap in the journal of a run is found only by `meshc workflows check`. The count "
    "`journal` includes the pages of large states.",
    "check": "The checks take seconds on SQLite and PostgreSQL, and a minute or more on "
    "distributed SQL. The exit status is 0 if all checks pass, 1 if one fails or they cannot run, "
    "and 2 for an invalid URL.",
}


def add_options(parser: Parser) -> None:
    actions = parser.add_subparsers(
        dest="action", metavar="ACTION", required=True, parser_class=Parser
    )
    export, import_, verify, check = (
        actions.add_parser(
            name, help=text, description=f"{text[0].upper()}{text[1:]}. {_DETAILS[name]}"
        )
        for name, text in _ACTIONS.items()
    )
    for action, stream in (export, "output"), (import_, "input"):
        action.add_argument(
            "file",
            metavar="FILE",
            nargs="?",
            default="-",
            help=f"the export, or - for standard {stream} (default: -)",
        )
    export.add_argument(
        "--force",
        action="store_true",
        help="replace FILE if it exists, or its target if it is a symbolic link",
    )
    import_.add_argument(
        "--skip-runs",
        action="store_true",
        help="leave out the runs, limiters and clustered work in an export of Mesh 0.4.0",
    )
    verify.add_argument(
        "project",
        metavar="PROJECT",
        nargs="?",
        default=".",
        help="the project directory or .mpl file (default: the current directory)",
    )
    verify.add_argument(
        "--json",
        action="store_true",
        help="print one JSON object with `findings` (each with `table`, `type`, `key`, `row` and "
        "`reason`), the counts `rows` and the notes `not_hosted`",
    )
    check.add_argument(
        "url",
        metavar="URL",
        nargs="?",
        help="sqlite:PATH, or a postgres:// or cockroachdb:// URL (default: $MESH_STORE, which "
        "keeps a password off the command line)",
    )


def execute(options: argparse.Namespace) -> int:
    if options.action == "check":
        options.url = _checked_url(options.url)
    elif options.action != "verify":
        stream = sys.stdout if options.action == "export" else sys.stdin
        if not options.file:
            raise UsageError("FILE is empty")
        if options.file == "-" and (stream is None or stream.isatty()):
            raise UsageError("pass a FILE, or use the command in a pipe")
    return store(options)


def _checked_url(argument: str | None) -> str:
    if argument is None:
        if (setting := STORE.get()) is None:
            raise UsageError(f"pass a URL, or set {STORE}")
        return setting
    try:
        STORE.validated(argument)
    except InvalidSetting:
        # The argument may contain a password.
        raise UsageError(
            "URL must be sqlite:PATH with the path of a file, or start with postgres:// or "
            "cockroachdb://"
        ) from None
    return argument
