"""`meshc compat`: compare two builds before a rolling upgrade."""

from collections import Counter
from collections.abc import Sequence
from typing import Final, get_args

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.cli.output.text import try_write
from meshc.discovery import ProjectError, add_library_entry, discover
from meshc.reporting.reporter import Reporter
from meshc.tools.compat import contract_of
from meshc.tools.compat_bodies import body_differences
from meshc.types.typed import TypedModule
from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.difference import Difference, Severity
from meshrt.system.terminal import safe_line

STAGED: Final = 3
"""The exit status for staged differences. 2 is that of a usage error."""


def compat(old: str, new: str, *, strict: bool = False, no_color: bool = False) -> int:
    """Print the differences between the programs at `old` and `new`, and return the exit status.

    The status is 1 if a program has errors, and otherwise that of `print_differences`.
    """
    reporter = Reporter(no_color=no_color)
    if not ((before := load_modules(old, reporter)) and (after := load_modules(new, reporter))):
        return 1
    changes = differences(contract_of(before), contract_of(after))
    changes += body_differences(before, after)
    return print_differences(changes, strict=strict)


def load_modules(path: str, reporter: Reporter) -> Sequence[TypedModule] | None:
    """Return the modules of the program at `path`, or report its errors and return None."""
    try:
        inputs = discover(path)
        add_library_entry(inputs)
        return analyse_program(inputs, needs_main=False).modules
    except CompilationFailed as failed:
        message = f"Cannot compare the programs, because '{path}' does not compile."
        reporter.failure(message, failed.diagnostics)
    except ProjectError as error:
        reporter.project_error(error)
    return None


def print_differences(changes: Sequence[Difference], *, strict: bool) -> int:
    """Print the `changes`, and return the exit status.

    The status is 1 if a difference is breaking, `STAGED` if one is staged, and otherwise 0. If
    `strict` is true, it is 1 instead of `STAGED`.
    """
    lines = []
    for change in changes:
        place = "" if change.place is None else "{}:{}:{}: ".format(*change.place)
        lines.append(f"{place}{change.severity}: {change.text}")
        if change.advice:
            lines.append(f"  help: {change.advice}")
    counts = Counter(change.severity for change in changes)
    lines.append(", ".join(f"{counts[severity]} {severity}" for severity in get_args(Severity)))
    try_write("".join(f"{safe_line(line)}\n" for line in lines))
    if counts["breaking"] or (strict and counts["staged"]):
        return 1
    return STAGED if counts["staged"] else 0
