"""Failures to start the workers."""

import errno
from unittest.mock import Mock

import pytest
import trio
from trio.testing import MockClock

from meshrt.process.core.scheduler import scheduler
from meshrt.process.multicore import driver
from meshrt.process.multicore.driver import Cores


@pytest.mark.parametrize(
    ("number", "workers", "seconds"), [(errno.EMFILE, 2, 4), (errno.ENOENT, 0, 0)]
)
def test_lack_of_descriptors_delays_workers_but_does_not_disable_them(
    number: int, workers: int, seconds: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scheduler, "nursery", None, raising=False)
    monkeypatch.setattr(driver, "ForkServer", Mock(side_effect=OSError(number, "")))
    cores = Cores(2)

    async def start_five_times() -> float:
        for _ in range(5):
            await cores._serve()
        return trio.current_time()

    assert trio.run(start_five_times, clock=MockClock(autojump_threshold=0)) == seconds
    assert cores.count == workers
