"""Command-line arguments of `meshc compat`."""

import argparse

from meshc.cli.parser import Parser, UsageError
lazy from meshc.cli.commands.compat import compat
lazy from meshc.cli.commands.compat_store import compat_store
lazy from meshrt.system.settings import STORE, InvalidSetting, StoreUrl

HELP = "check that a build fits another build or a store"
DESCRIPTION = (
    "Compare two versions of a program before a rolling upgrade. Each difference in entities, "
    "services, workflows, steps, signals, remotely callable functions, names, groups and their "
    "types is reported as safe, staged or breaking, with advice. Without OLD, compare NEW with the "
    "schemas and the data in a store, as its start-up would. The exit status is 0 if all "
    "differences are safe, 3 if one is staged, and 1 if one is breaking or a program has errors."
)
_EPILOG = (
    "Each difference is a line `FILE:LINE:COLUMN: CLASS: TEXT` on standard output. The "
    "position is in NEW, unless the definition was removed. A line `help:` follows each "
    "breaking difference. A renamed type is reported once.\n\n"
    "With OLD, the command needs no node or store. It compares entities, services, watches, "
    "workflows and their operations, steps, and typed names, groups, signals and streams, "
    "with all types that they use. In a name, `*` represents a computed part. It also "
    "compares `@cluster` functions, the public functions of the entry module, and the "
    "functions, actors, supervisors and closures that either build passes to `Node.call`, "
    "`Node.spawn`, `Node.map` or `HTTP.clustered`. Any edit of such a closure is breaking, "
    "but you can move or reformat it, and edit the functions that it calls. Changes of other "
    "functions are safe, although they would break a separate program that starts them "
    "remotely.\n\n"
    "The comparison of a workflow's operations sees through variables, helpers and logging. "
    "After other refactorings, such as an unrolled loop, it reports that they may have "
    "changed. The check at start-up replays the actual runs, and accepts those. Other "
    "parameter types of a step count as other arguments, which `Workflow.accept_arguments` can "
    "accept.\n\n"
    "If a build would reset a field that it lacks, the line names each struct literal, "
    "decoder and Python call that does so. Code that only `init` reaches does not count, nor "
    "does an `upgrade` whose old state cannot contain the struct.\n\n"
    "Without OLD, the command only reads the store, and the nodes can keep running. A "
    "difference is breaking if the build would not start. It is also staged if it would be "
    "breaking and a running node has the old definition, but there is no affected data yet; "
    "if a running node lacks a new field of a state; or if the build would strand data. "
    "Stranded data is an unfinished run that a rollback would block or whose step, signal or "
    "handler has changed, and any state or run of a type that neither the build nor a running "
    "node hosts. Conflicts and stranded data can come from any earlier build. The other "
    "differences are those from the running builds, or from the last one. The store records "
    "no services, watches, remote functions, names, groups or struct literals, so only OLD "
    "reveals their changes, or that an entity has become a plain service."
)


def add_options(parser: Parser) -> None:
    parser.epilog = _EPILOG
    parser.add_argument(
        "old", metavar="OLD", nargs="?", help="the deployed project directory or .mpl file"
    )
    parser.add_argument("new", metavar="NEW", help="the project directory or .mpl file to deploy")
    parser.add_argument(
        "--store",
        metavar="URL",
        help="the store to compare with (default: $MESH_STORE, or .mesh/store.db)",
    )
    parser.add_argument(
        "--strict", action="store_true", help="exit with 1 instead of 3 if a difference is staged"
    )
    parser.add_argument("--no-color", action="store_true", help="disable coloured output")


def _store_setting(url: str | None) -> str | None:
    try:
        return STORE.get() if url is None else StoreUrl("--store").validated(url)
    except InvalidSetting as error:
        raise UsageError(str(error)) from None


def execute(options: argparse.Namespace) -> int:
    if options.old is None:
        setting = _store_setting(options.store)
        return compat_store(setting, options.new, strict=options.strict, no_color=options.no_color)
    if options.store is not None:
        raise UsageError("--store cannot be combined with OLD")
    return compat(options.old, options.new, strict=options.strict, no_color=options.no_color)
