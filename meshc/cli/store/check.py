"""The action `check`, which runs the conformance checks on the user's engine."""

import argparse
from contextlib import suppress

import trio

from meshc.cli.output.reports import Rejected, counted
from meshc.cli.output.terminal import Interrupted, Meter, changing
from meshc.cli.output.text import try_write
from meshrt.durable.store.conformance.scratch import Scratch
from meshrt.durable.store.conformance.suite import CHECKS, failure_of, scratch_for
from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.pace import POLL_INTERVAL, Progress
from meshrt.system.terminal import escape_controls


def check_store(options: argparse.Namespace) -> int:
    """Run all checks in a scratch space, and return the exit status."""
    scratch = scratch_for(options.url)
    meter = Meter(f"ran {{}} of {len(CHECKS)} checks")

    async def run(progress: Progress) -> int:
        async def watch(scope: trio.CancelScope) -> None:
            with suppress(Interrupted):
                while True:
                    progress(meter.count)
                    await trio.sleep(POLL_INTERVAL)
            scope.cancel()

        try:
            with trio.CancelScope() as scope:
                trio.lowlevel.spawn_system_task(watch, scope)
                async with scratch.created():
                    return await _run_checks(scratch, meter)
        except StoreError as error:
            raise Rejected(str(error)) from None
        # This raises the interruption again.
        progress(meter.count)
        return 1

    with changing(meter) as progress:
        return trio.run(run, progress)


async def _run_checks(scratch: Scratch, meter: Meter) -> int:
    _print(f"checking {scratch.engine} in {scratch.place}")
    failures = 0
    for done, (name, check) in enumerate(CHECKS.items()):
        if done:
            await scratch.empty()
        if (failure := await failure_of(check, scratch)) is not None:
            failures += 1
            _print(f"failed: {name.replace('_', ' ')}: {failure}")
        meter.update(done + 1)
    _print(f"{counted(len(CHECKS) - failures, 'check')} passed, {failures} failed")
    return 1 if failures else 0


def _print(line: str) -> None:
    try_write(escape_controls(line) + "\n")
