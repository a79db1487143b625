"""`meshc observe`: the processes of a running node, its supervisors, and the last messages of a
process."""

from __future__ import annotations

import argparse
import shutil
import sys
import time
from collections.abc import Iterator
from typing import Any

from meshc.cli.node_client import json_text, show_answers, table
from meshrt.node.admin_client import ask_about
from meshrt.node.wire.peer_log import printable

_EVERY = 1.0
_COLUMNS = ("pid", "process", "status", "mailbox", "time", "restarts", "place")

# How many processes are shown at least, however large the tree is.
_LEAST = 5


def observe(options: argparse.Namespace) -> int:
    """Run the command; gives its exit status. On a terminal until it is interrupted."""
    lasting = sys.stdout.isatty() and not options.once and not options.json

    def ask(cookie: str, timeout: float) -> str:
        found = _asked(options, cookie, timeout, patient=not lasting)
        if options.json:
            return json_text({"target": options.target, **found}, indent=2)
        lines = process_lines(found) if options.process else overview_lines(found, options.target)
        # Messages and names are untrusted. Escapes make a line wider, so they come first.
        lines = [printable(line) for line in lines]
        if lasting:
            lines = fitted(lines, *shutil.get_terminal_size())
        return "".join(f"{line}\n" for line in lines)

    return show_answers("observe", options, ask, _EVERY if lasting else None)


def _asked(
    options: argparse.Namespace, cookie: str, timeout: float, *, patient: bool
) -> dict[str, Any]:
    subject, key = ("messages", options.process) if options.process else ("processes", options.by)

    def ask() -> dict[str, Any]:
        return ask_about(subject, key, options.limit, options.target, cookie, timeout)

    found = ask()
    if patient and any(process["time"] is None for process in found.get("processes", ())):
        # The first question begins the measurement.
        time.sleep(_EVERY)
        found = ask()
    return found


def overview_lines(found: dict[str, Any], target: str) -> list[str]:
    """The processes and the tree, as people read them; an empty line is between the two."""
    lines = [f"{target}: {found['total']} processes, {found['runnable']} runnable"]
    lines += table([_COLUMNS, *map(_row, found["processes"])])
    trees = [line for root in found["supervisors"] for line in _tree(root)]
    return [*lines, "", *trees] if trees else lines


def _row(process: dict[str, Any]) -> tuple[str, ...]:
    names = ", ".join(process["names"])
    what = process["definition"].removeprefix("Main.") or "(runtime)"
    used = process["time"]
    return (
        process["pid"],
        f"{what} ({names})" if names else what,
        process["status"],
        str(process["mailbox"]),
        "-" if used is None else f"{used:.0%}",
        str(process["restarts"]),
        f"{process['file']}:{process['line']}" if process["file"] else "",
    )


def _tree(supervisor: dict[str, Any]) -> Iterator[str]:
    yield f"{supervisor['name']} {supervisor['pid']} ({_rules(supervisor)})"
    yield from _children(supervisor, "")


def _children(supervisor: dict[str, Any], indent: str) -> Iterator[str]:
    children = supervisor["children"]
    for at, child in enumerate(children, 1):
        last = at == len(children) and not supervisor["left_out"]
        said = [child["restart"]]
        if child["restarts"]:
            said.append(f"{child['restarts']} restart{'s' * (child['restarts'] != 1)}")
        if "children" in child:
            said.append(_rules(child))
        where = child["pid"] or "does not run"
        yield f"{indent}{'└─' if last else '├─'} {child['name']} {where} ({', '.join(said)})"
        if "children" in child:
            yield from _children(child, indent + ("   " if last else "│  "))
    if supervisor["left_out"]:
        yield f"{indent}└─ … {supervisor['left_out']} more"


def _rules(supervisor: dict[str, Any]) -> str:
    return f"{supervisor['strategy']}, at most {supervisor['limit']}"


def process_lines(found: dict[str, Any]) -> list[str]:
    """One process, as people read it."""
    known = [(name, value) for name, value in found["process"].items() if value]
    lines = table([(f"{name}:", value) for name, value in known])
    return [*lines, "last messages:", *(f"  {text}" for text in found["messages"] or ["(none)"])]


def fitted(lines: list[str], columns: int, rows: int) -> list[str]:
    """Lines for a screen of that size: of the processes the last ones are left out first."""
    most = max(rows - 1, 1)
    if len(lines) > most and "" in lines:
        end = lines.index("")
        kept = max(end - (len(lines) - most), 2 + _LEAST)
        lines = lines[: min(kept, end)] + lines[end:]
    return [line[:columns] for line in lines[:most]]
