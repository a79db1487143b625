"""Cost model: run time estimates for the functions that jobs call."""

import pytest

from meshrt.process.api import NULL_PID
from meshrt.process.core.scheduler import scheduler
from meshrt.process.multicore.cost_model import MIN_SECONDS, CostEstimate
from meshrt.process.multicore.driver import Cores
from meshrt.process.multicore.jobs import _Reply


def test_reply_updates_estimate_before_job_resumes() -> None:
    known = CostEstimate(test_reply_updates_estimate_before_job_resumes.__code__)
    known.note(2 * MIN_SECONDS)
    _Reply(NULL_PID, known).deliver(None)
    assert not known.should_skip_model()
    _Reply(NULL_PID, known).deliver((0.000_001, b""))
    assert known.should_skip_model()


def test_one_job_per_large_burst_is_timed_locally(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(scheduler, "nursery", None, raising=False)
    cores = Cores(2)
    for jobs, probes in ((1000, 1), (20, 0), (500, 1)):
        cores.jobs = jobs
        wanted = [cores.wants_probe() for _ in range(jobs)]
        assert wanted[:probes] == [True] * probes
        assert sum(wanted) == probes
        for _ in range(jobs):
            cores.on_job_exit(None)
