"""Metrics collection: one scrape of all metrics, and the figures of processes and the scheduler."""

from collections.abc import Awaitable, Callable, Iterator
from time import monotonic, thread_time
from typing import Any, Final

import trio
from trio.lowlevel import checkpoint

from meshrt.process.behaviours import event_counts
from meshrt.process.behaviours.definitions import qualified_definition
from meshrt.process.core.dead_letters import DEAD_LETTERS
from meshrt.process.core.process import PROCESSES
from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.process.core.spawning import spawned_count
from meshrt.process.observe import runtime_metrics as metrics
from meshrt.process.observe.health import STATUSES, Readiness
from meshrt.process.observe.metrics import REGISTRY, Labels, Metric
from meshrt.process.observe.runtime_metrics import COLLECTORS, Sample, batches, collector
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.system import log
from meshrt.system.stdio import DROPPED_BYTES

# A census of more than this many processes is reused for this many seconds per process. That is
# over 20 times its cost, so frequent scrapes take less than 5 % of a core.
_SMALL_CENSUS: Final = 5000
_CENSUS_LIFETIME: Final = 50e-6

# The monotonic time at which the last census expires, and its samples.
_census: Final[RunLocal[tuple[float, list[Sample]]]] = RunLocal()

# The refreshers whose failure has been logged, and that have not succeeded since.
_failing: Final[set[Callable[[], Awaitable[None]]]] = per_run(set())


async def collect() -> list[dict[str, Any]]:
    """Run the collectors and return every metric, in the format of `Metric.snapshot`.

    Await this in the scheduler's thread. It first waits for the refreshers and the readiness
    checks, for at most `REFRESH_TIMEOUT`. It lets processes run between the collectors.
    """
    readiness = Readiness()
    with trio.move_on_after(metrics.REFRESH_TIMEOUT):
        async with trio.open_nursery() as nursery:
            for refresher in metrics.REFRESHERS:
                nursery.start_soon(_refresh, refresher)
            await readiness.wait()
    status, checks = readiness.result()
    collected: dict[Metric, dict[Labels, float]] = {
        metrics.READY: {(): int(status == "ready")},
        metrics.READINESS_STATUS: {
            (status_label,): int(status_label == status) for status_label in STATUSES
        },
        metrics.READINESS_CHECK: {(name,): int(passed) for name, passed in checks.items()},
    }
    for samples in list(COLLECTORS):
        for sample in samples():
            if sample is None:
                await checkpoint()
            else:
                metric, labels, value = sample
                series = collected.setdefault(metric, {})
                series[labels] = series.get(labels, 0) + value
    families = []
    for metric in list(REGISTRY.values()):
        families.append(metric.snapshot(collected.get(metric, {})))
        if len(metric.series) > 100:
            await checkpoint()
    return families


async def _refresh(refresher: Callable[[], Awaitable[None]]) -> None:
    try:
        await refresher()
    except Exception as error:
        # A failed scrape would hide the other metrics, and make the node look down.
        if refresher not in _failing:
            _failing.add(refresher)
            log.write("warning", f"some metrics are out of date: {error!r}", logger="mesh.runtime")
    else:
        _failing.discard(refresher)


@collector
def _scheduler_samples() -> Iterator[Sample]:
    # The pacer keeps the counts itself, so that a program without metrics need not import them.
    metrics.GC_PAUSE.series = {(kind,): [*counts] for kind, counts in pacer.pauses.items()}
    yield metrics.RUNNABLE, (), len(QUEUE) + len(scheduler.background)
    yield metrics.TIMERS, (), len(scheduler.timers)
    yield metrics.SCHEDULER_CPU, (), thread_time()
    yield metrics.SPAWNED, (), spawned_count()
    for metric, counts in (
        (metrics.CRASHES, event_counts.CRASHES),
        (metrics.RESTARTS, event_counts.RESTARTS),
        (metrics.CALL_TIMEOUTS, event_counts.CALL_TIMEOUTS),
        (metrics.DEAD_LETTERS, DEAD_LETTERS),
    ):
        for name, count in counts.items():
            yield metric, (name,), count


@collector
def _census_samples() -> Iterator[Sample | None]:
    if _census.value is not None and monotonic() < _census.value[0]:
        yield from _census.value[1]
        return
    processes = list(PROCESSES.values())
    mailboxes: dict[str, list[int]] = {}
    for batch in batches(processes):
        yield None
        for process in batch:
            if process.alive:
                mailboxes.setdefault(qualified_definition(process), []).append(process.unread)
    samples: list[Sample] = []
    for name, lengths in mailboxes.items():
        samples += (
            (metrics.PROCESSES, (name,), len(lengths)),
            (metrics.MAILBOX_MESSAGES, (name,), sum(lengths)),
            (metrics.MAILBOX_LONGEST, (name,), max(lengths)),
            # Prometheus sees the first increase of a counter only if the series existed before it.
            (metrics.CRASHES, (name,), 0),
            (metrics.RESTARTS, (name,), 0),
        )
    if len(processes) > _SMALL_CENSUS:
        _census.value = monotonic() + len(processes) * _CENSUS_LIFETIME, samples
    yield from samples


@collector
def _output_samples() -> Iterator[Sample]:
    yield metrics.OUTPUT_DROPPED, (), sum(counter[0] for counter in DROPPED_BYTES)
