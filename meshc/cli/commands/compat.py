"""`meshc compat`: compare two builds before a rolling upgrade."""

from __future__ import annotations

import shlex
from collections import Counter
from typing import get_args

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.cli.commands.check import add_library_entry
from meshc.cli.node_client import try_write
from meshc.cli.report import Reporter
from meshc.discovery import ProjectError, discover
from meshc.tools.compat.comparison import Severity, differences
from meshc.tools.compat.contract import Contract, contract_of
from meshrt.system.terminal import safe_line


def compat(old: str, new: str, *, strict: bool = False, no_color: bool = False) -> int:
    """Print the differences between the programs at `old` and `new`, and return the exit status.

    The status is 1 if a program has errors or a difference is breaking. If `strict` is true, a
    staged difference counts as well.
    """
    reporter = Reporter(no_color=no_color)
    contracts: list[Contract] = []
    for path in (old, new):
        try:
            inputs = discover(path)
            add_library_entry(inputs)
            contracts.append(contract_of(analyse_program(inputs, needs_main=False).modules))
        except CompilationFailed as failed:
            message = f"Cannot compare the programs, because '{path}' does not compile."
            return reporter.failure(message, failed.diagnostics)
        except ProjectError as error:
            return reporter.project_error(error)
    changes = differences(*contracts)
    lines = [
        f"{path}:{line}:{column}: {severity}: {text}"
        for (path, line, column), severity, text in changes
    ]
    counts = Counter(difference.severity for difference in changes)
    lines.append(", ".join(f"{counts[severity]} {severity}" for severity in get_args(Severity)))
    if contracts[0].workflows:
        command = f"meshc workflows check {shlex.quote(new)}"
        lines.append(f"The bodies of workflows were not compared. To check them, run `{command}`.")
    try_write("".join(f"{safe_line(line)}\n" for line in lines))
    return 1 if counts["breaking"] or (strict and counts["staged"]) else 0
