"""The execution of an action on a store, for `meshc entities`, `workflows` and `store`."""

import argparse
from collections.abc import Awaitable, Callable
from contextlib import aclosing
from functools import partial

import trio

from meshc.cli.output.reports import Rejected, Report, as_text
from meshc.cli.output.terminal import Interrupted
from meshc.cli.output.text import failure, json_text, try_write
from meshc.reporting.reporter import Reporter
from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.opening import existing_store
from meshrt.durable.store.tables import SqlStore
from meshrt.system import settings

Action = Callable[[SqlStore, argparse.Namespace], Awaitable[Report]]


def run_action(
    command: str,
    action: Action,
    options: argparse.Namespace,
    *,
    read_only: bool,
    format: Callable[[Report], str] = as_text,
) -> int:
    """Run an action of `meshc COMMAND`, print its report, and return the exit status.

    The status is 1 after an error, and if the report has any rows under `failed` or `findings`.
    """

    async def run() -> Report:
        store = await existing_store(settings.STORE.get(), read_only=read_only)
        async with aclosing(store):
            return await action(store, options)

    def run_and_print() -> int:
        report = trio.run(run)
        try_write(json_text(report, indent=2) if options.json else format(report))
        return 1 if report.get("failed") or report.get("findings") else 0

    return reporting_errors(command, run_and_print, as_json=options.json)


def reporting_errors(command: str, action: Callable[[], int], *, as_json: bool) -> int:
    """Return the exit status of an action of `meshc COMMAND`, and print its error if it fails."""
    report = Reporter(json=True).failure if as_json else partial(failure, command)
    try:
        return action()
    except (StoreError, Rejected) as error:
        return report(str(error))
    except Interrupted as interruption:
        report(str(interruption))
        return interruption.status
