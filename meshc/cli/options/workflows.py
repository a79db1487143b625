"""Command-line arguments of `meshc workflows`."""

import argparse

from meshc.cli.parser import (
    Parser,
    UsageError,
    add_number,
    duration,
    non_empty_text,
    unicode_text,
    whole_number,
)
lazy from meshc.cli.commands.workflows import workflows

HELP = "inspect and control the runs of workflows"
DESCRIPTION = (
    "Inspect and control the runs of workflows in a store, and check a new build against them. "
    "The program can keep running. $MESH_STORE specifies the store, which defaults to "
    ".mesh/store.db in the current directory."
)

_ACTIONS = {
    "list": "list runs, the latest change first",
    "show": "show a run with its journal",
    "signal": "send a signal to a run",
    "cancel": "cancel runs, which then run their compensations",
    "resume": "continue blocked runs",
    "queues": "list the queues with their depths, oldest waits, pauses and changed limits",
    "pause": "pause a workflow or a step on all nodes",
    "unpause": "let a paused workflow or step continue",
    "limit": "change the limits of a step without a deployment",
    "schedules": "list the schedules that programs have created, in the order of their names",
    "unschedule": "remove such a schedule",
    "check": "replay all unfinished runs against a build, without changing anything",
}
_DETAILS = {
    "show": (
        "The output also has the run's tags, parent, pending operation, Python tracebacks, unread "
        "signals, streams, unfinished children and unhandled requests. The journal starts at the "
        "last tail call. The command needs no source code, so a DateTime inside another value "
        "appears as milliseconds since 1970. Only --json shows long values in full. Each of its "
        "`next_steps` has a `text` and a `command`, which may be empty."
    ),
    "cancel": (
        "Pass an ID, a filter or --all. Without an ID, the command shows the runs that match all "
        "filters, and asks for confirmation."
    ),
    "resume": (
        "Runs are selected as for `cancel`. A failed step gets all its retries again, and children "
        "are resumed before their parents."
    ),
    "queues": (
        "The runs in a queue of the kind `workflow` wait for a slot, those of a `role` for a slot "
        "on a node with that role, and those of a `step` for its limits or its pause. `keys` "
        "counts the per: values that have a waiting run, and `deepest_keys` lists those with the "
        "most. With --json, the longest wait is `oldest_wait_ms`, and its start is `since`. The "
        "command reads the index entry of each queued run."
    ),
    "pause": "The name must belong to a running build, or to the build that started last.",
    "unpause": "Like `limit --reset`, it also accepts a name that a deployment has removed.",
    "limit": (
        "For a step without per:, --concurrency and --rate take precedence over the total limits."
    ),
    "unschedule": "The runs that it has started continue.",
    "check": (
        "It covers blocked runs and unhandled starts and signals too, and exits with status 1 if "
        "it finds a changed operation, compensation or type, a missing workflow, a panic, a "
        "timeout or damaged data. For an unread signal that the build cannot read, keep its old "
        "type, or give the new type another name. For damaged data, restore the store, or cancel "
        "or delete the run. The command also says whether each patch can be retired further, and "
        "--json has the `versions` of the workflows, which `show` prints for a run. "
        "`meshc compat` compares the stored types. The command only reads the store. It runs no "
        "step, handler or `main`, imports no Python package, and evaluates only the top-level "
        "values that a body can read, so it needs no setting other than $MESH_STORE."
    ),
}
_STATUSES = ("queued", "running", "waiting", "blocked", "completed", "failed", "cancelled")
_LIMITS = {
    "concurrency": "allow N attempts at once, for each key if the step has per:",
    "rate": "allow N starts in the step's period, for each key if the step has per:",
    "total-concurrency": "allow N attempts at once for all keys of a step with per: together",
    "total-rate": "allow N starts in the period for all keys of a step with per: together",
}
_POSITIVE = whole_number("a positive integer")


def add_options(parser: Parser) -> None:
    actions = parser.add_subparsers(
        dest="action", metavar="ACTION", required=True, parser_class=Parser
    )
    adders = {"list": _add_list, "show": _add_show, "signal": _add_signal, "check": _add_check}
    adders |= {"queues": _add_queues, "pause": _add_name, "unpause": _add_name, "limit": _add_step}
    adders |= {"schedules": _add_schedules, "unschedule": _add_unschedule}
    for name, text in _ACTIONS.items():
        description = f"{text.capitalize()}. {_DETAILS.get(name, '')}".rstrip()
        action = actions.add_parser(name, help=text, description=description)
        if name in adders:
            adders[name](action)
        else:
            _add_change(action, name)
        action.add_argument(
            "--json",
            action="store_true",
            help="print one JSON object, in which Mesh values are strings",
        )


def _add_list(action: Parser) -> None:
    _add_workflow(action, "?")
    _add_filters(action, _STATUSES)
    action.add_argument("--failed", action="store_true", help="select the runs that returned Err")
    action.add_argument(
        "--count", action="store_true", help="count the runs by workflow and status instead"
    )
    add_number(action, "--limit", 100, "show at most N runs")
    action.add_argument(
        "--after", metavar="CURSOR", help="continue a list that has printed this cursor as `next`"
    )


def _add_show(action: Parser) -> None:
    _add_run(action, None)
    add_number(action, "--limit", 100, "show at most N operations, signals and children")
    action.add_argument(
        "--from",
        dest="first",
        type=_POSITIVE,
        metavar="N",
        help="start at operation N of the journal (default: show the latest operations)",
    )


def _add_signal(action: Parser) -> None:
    _add_run(action, None)
    action.add_argument(
        "name", metavar="NAME", type=unicode_text, help="the signal's name, as in Signal.of(NAME)"
    )
    action.add_argument(
        "value",
        metavar="VALUE",
        type=unicode_text,
        nargs="?",
        help="the value as JSON; omit it for a Signal<()>",
    )
    action.add_argument(
        "--project",
        metavar="PATH",
        help="the program that defines the signal's type, if the store does not reveal it "
        "(default: the current directory)",
    )
    action.add_argument(
        "--type",
        type=non_empty_text,
        help="the signal's type, if the program computes NAME or uses it with several types",
    )
    _add_timeout(action)


def _add_change(action: Parser, name: str) -> None:
    _add_run(action, "?")
    _add_filters(action, _STATUSES[:4] if name == "cancel" else ("blocked",))
    action.add_argument("--all", action="store_true", help="select without another filter")
    if name == "cancel":
        action.add_argument(
            "--force",
            action="store_true",
            help="skip the compensations, for a run whose compensation or replay fails, and do not "
            "wait for children; also stop a running step, whose effect is then unknown, or a loop "
            "in the body within about 2 seconds; a Python call in a thread continues",
        )
    _add_timeout(action)
    add_number(
        action, "--limit", 20, "show at most N runs; the action still applies to all that match"
    )
    action.add_argument("--yes", action="store_true", help="do not ask for confirmation")
    action.add_argument("--dry-run", action="store_true", help="only show what would be changed")


def _add_queues(action: Parser) -> None:
    add_number(action, "--limit", 5, "show the N deepest keys of each step with per:")


def _add_name(action: Parser) -> None:
    action.add_argument(
        "name", metavar="NAME", type=non_empty_text, help="the name of a workflow or a step"
    )


def _add_step(action: Parser) -> None:
    action.add_argument("name", metavar="STEP", type=non_empty_text, help="the name of a step")
    for name, text in _LIMITS.items():
        action.add_argument(f"--{name}", type=_POSITIVE, metavar="N", help=text)
    action.add_argument("--reset", action="store_true", help="restore the limits of the code")


def _add_schedules(action: Parser) -> None:
    _add_workflow(action, "?")
    add_number(action, "--limit", 100, "show at most N schedules")
    action.add_argument(
        "--after", type=unicode_text, default="", metavar="NAME", help="start after this name"
    )


def _add_unschedule(action: Parser) -> None:
    action.add_argument("name", metavar="NAME", type=unicode_text, help="the schedule's name")
    _add_timeout(action)


def _add_check(action: Parser) -> None:
    action.add_argument(
        "project", metavar="PROJECT", help="the new build: a project directory or a .mpl file"
    )
    add_number(action, "--limit", 100, "name at most N runs for each finding, unless --json is set")
    add_number(
        action, "--timeout-ms", 10_000, "report a replay that takes N milliseconds of CPU time"
    )


def _add_workflow(action: Parser, count: str | None) -> None:
    action.add_argument(
        "workflow",
        metavar="WORKFLOW",
        type=non_empty_text,
        nargs=count,
        help="the name of a workflow, such as Billing.checkout; the module is optional if the name "
        "is unique or in Main",
    )


def _add_run(action: Parser, count: str | None) -> None:
    _add_workflow(action, count)
    action.add_argument(
        "id",
        metavar="ID",
        type=unicode_text,
        nargs=count,
        help="the run's id; put -- before one that starts with a hyphen",
    )


def _add_filters(action: Parser, statuses: tuple[str, ...]) -> None:
    action.add_argument(
        "--status",
        choices=statuses,
        action="append",
        help="select the runs with this status (can be repeated)",
    )
    action.add_argument(
        "--tag",
        type=_tag,
        action="append",
        metavar="NAME=VALUE",
        help="select the runs with this tag (can be repeated)",
    )
    for option, convert, metavar, text in (
        ("--prefix", non_empty_text, "TEXT", "whose ids start with TEXT"),
        ("--error", non_empty_text, "TEXT", "whose error contains TEXT, with the same case"),
        (
            "--older-than",
            duration,
            "AGE",
            "that have had their status for longer, such as 90s, 15m, 2h or 7d",
        ),
        ("--newer-than", duration, "AGE", "that have had their status for at most this time"),
    ):
        action.add_argument(option, type=convert, metavar=metavar, help=f"select the runs {text}")


def _add_timeout(action: Parser) -> None:
    add_number(action, "--timeout-ms", 3000, "wait N milliseconds for the effect")


def _tag(text: str) -> tuple[str, str]:
    name, separator, value = unicode_text(text).partition("=")
    if not separator:
        raise argparse.ArgumentTypeError(f"not a tag such as tenant=ann: '{text}'")
    return name, value


def execute(options: argparse.Namespace) -> int:
    if options.action == "list" and options.count and options.after is not None:
        raise UsageError("--after cannot be combined with --count")
    if options.action == "list" and options.failed:
        if options.status and {"completed", "failed"}.isdisjoint(options.status):
            raise UsageError("--failed excludes this --status. To select both, add --status failed")
        options.status = ["failed"]
    if options.action == "limit":
        has_limit = any(getattr(options, name.replace("-", "_")) for name in _LIMITS)
        if has_limit == options.reset:
            raise UsageError("pass either a limit, such as --concurrency N, or --reset")
    if options.action in ("cancel", "resume"):
        ages = options.older_than, options.newer_than
        filters = options.status, options.tag, options.prefix, options.error, *ages
        is_bulk = options.all or any(value is not None for value in filters)
        if options.id is not None and is_bulk:
            raise UsageError("ID cannot be combined with a filter or --all")
        if options.id is None and not is_bulk:
            raise UsageError(
                "select runs with WORKFLOW ID or a filter such as --prefix, or pass --all"
            )
    return workflows(options)
