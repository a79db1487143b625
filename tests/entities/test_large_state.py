"""A paged state on a real node. `./scripts/check entities --only large` has the full size."""

import os
import signal

from tests.entities.large_state import Archive


def test_state_has_exactly_the_acknowledged_edits_after_each_kill(archive: Archive) -> None:
    (node,) = archive.grow(1)
    for _ in range(3):
        archive.start_load(node)
        archive.wait_for_edits()
        if archive.is_sqlite:
            os.kill(int(node.ask("report", "child")), signal.SIGKILL)
        archive.kill_all()
        killed = node
        (node,) = archive.grow(1)
        archive.assert_correct(killed)
    assert archive.pages()[0] > 1000
