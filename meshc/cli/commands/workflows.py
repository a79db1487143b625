"""`meshc workflows`: inspect and control the runs in a store, and check a build against them."""

import argparse
from typing import Final

from meshc.cli.output.running import run_action
from meshc.cli.workflows import control, inspection, queues, schedules, signals
lazy from meshc.cli.workflows.check import check, findings_text

_READING: Final = {
    "list": inspection.list_runs,
    "show": inspection.show,
    "queues": queues.list_queues,
    "schedules": schedules.list_schedules,
}
_WRITING: Final = {
    "signal": signals.signal,
    "cancel": control.cancel,
    "resume": control.resume,
    "pause": queues.pause,
    "unpause": queues.unpause,
    "limit": queues.limit,
    "unschedule": schedules.unschedule,
}


def workflows(options: argparse.Namespace) -> int:
    """Run the command and return the exit status."""
    if options.action == "check":
        return run_action("workflows", check, options, read_only=True, format=findings_text)
    action = (_READING | _WRITING)[options.action]
    return run_action("workflows", action, options, read_only=options.action in _READING)
