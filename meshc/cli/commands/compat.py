"""`meshc compat`: compare two builds before a rolling upgrade."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Sequence
from typing import Final, get_args

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.cli.output.text import try_write
from meshc.discovery import ProjectError, add_library_entry, discover
from meshc.reporting.reporter import Reporter
from meshc.tools.compat import contract_of
from meshrt.schema.comparison import differences
from meshrt.schema.difference import Difference, Severity
from meshrt.schema.model import Schema
from meshrt.system.terminal import safe_line

STAGED: Final = 3
"""The exit status for staged differences. 2 is that of a usage error."""


def compat(old: str, new: str, *, strict: bool = False, no_color: bool = False) -> int:
    """Print the differences between the programs at `old` and `new`, and return the exit status.

    The status is 1 if a program has errors, and otherwise that of `print_differences`.
    """
    reporter = Reporter(no_color=no_color)
    contracts: list[Schema] = []
    for path in (old, new):
        if (contract := load_contract(path, reporter)) is None:
            return 1
        contracts.append(contract)
    before, after = contracts
    return print_differences(differences(before, after), before, new, strict=strict)


def load_contract(path: str, reporter: Reporter, *, only_stored: bool = False) -> Schema | None:
    """Return the contract of the program at `path`, or report its errors and return None."""
    try:
        inputs = discover(path)
        add_library_entry(inputs)
        modules = analyse_program(inputs, needs_main=False).modules
        return contract_of(modules, only_stored=only_stored)
    except CompilationFailed as failed:
        message = f"Cannot compare the programs, because '{path}' does not compile."
        reporter.failure(message, failed.diagnostics)
    except ProjectError as error:
        reporter.project_error(error)
    return None


def print_differences(changes: Sequence[Difference], old: Schema, new: str, *, strict: bool) -> int:
    """Print the `changes` from `old` to the program at `new`, and return the exit status.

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
    if old.workflows:
        command = f"meshc workflows check {shlex.quote(new)}"
        lines.append(f"The bodies of workflows were not compared. To check them, run `{command}`.")
    try_write("".join(f"{safe_line(line)}\n" for line in lines))
    if counts["breaking"] or (strict and counts["staged"]):
        return 1
    return STAGED if counts["staged"] else 0
