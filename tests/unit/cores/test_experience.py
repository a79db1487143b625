"""What is learned of the functions that jobs call."""

from __future__ import annotations

from meshrt.cores.experience import LEAST, Experience
from meshrt.cores.jobs import _Reply
from meshrt.process import NULL_PID


def test_a_reply_counts_before_its_job_has_a_turn() -> None:
    known = Experience(test_a_reply_counts_before_its_job_has_a_turn.__code__)
    known.note(2 * LEAST)
    _Reply(NULL_PID, known).deliver(None)
    assert not known.is_brief()
    _Reply(NULL_PID, known).deliver((0.000_001, b""))
    assert known.is_brief()
