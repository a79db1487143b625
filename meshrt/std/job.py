"""`Job`: concurrent function calls, each in its own process, whose results can be awaited."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.process.api import Pid, Process, current
lazy from meshrt.process.behaviours.job import wait
lazy from meshrt.process.multicore.jobs import start
lazy from meshrt.process.multicore.parallel_map import map_chunks as map_chunks_
lazy from meshrt.process.multicore.parallel_map import map_jobs
lazy from meshrt.values import Variant
lazy from meshrt.values.collections.list import List


@mesh("Job.async", "(() -> T) -> Pid<T>", process=True)
def async_(function: Callable[..., Any]) -> Pid:
    """Call a function in a new process, and return the job's pid for `Job.await`.

    The job is killed if the calling process exits. Use `Workflow.start` for work that must finish.

    Example: let job = Job.async(fn -> 2 + 3 end)
             Job.await(job)  # => Ok(5)
    """
    return start(current(), function)


@mesh("Job.await", "(Pid<T>) -> Result<T, String>", suspends=True)
def await_(me: Process, job: Pid) -> Generator[Any, Any, Any]:
    """Wait for a job that the calling process started, and return its result.

    Returns `Ok(value)`, or `Err(reason)` if the job crashed. A result can be retrieved only once. A
    second call, or a pid that is not a job, returns `Err("noproc")`. The wait has no timeout,
    unlike that of `Job.await_timeout`.

    Example: let job = Job.async(fn -> List.sort([2, 1]) end)
             Job.await(job)  # => Ok([1, 2])
    """
    return (yield from wait(me, job))


@mesh("Job.await_timeout", "(Pid<T>, Int) -> Result<T, String>", suspends=True)
def await_timeout(me: Process, job: Pid, ms: int) -> Generator[Any, Any, Any]:
    """Wait for a job like `Job.await`, with a timeout in milliseconds.

    On timeout it returns `Err("timeout")`. The job continues to run and can be awaited again.

    Example: let job = Job.async(fn -> Timer.sleep(60000) end)
             Job.await_timeout(job, 10)  # => Err("timeout")
    """
    return (yield from wait(me, job, ms))


@mesh("Job.map", "(List<A>, (A) -> B) -> List<Result<B, String>>", suspends=True)
def map_(me: Process, items: List, function: Callable[..., Any]) -> Generator[Any, Any, List]:
    """Call `function` on each item in its own job, and return the results in list order.

    At most 1,000 jobs run at a time. Pure functions run on all CPU cores when that is faster.

    Example: Job.map([1, 2], fn n -> n * n end)  # => [Ok(1), Ok(4)]
    """
    return (yield from map_jobs(me, items, function))


@mesh("Job.map_chunks", "(List<A>, (List<A>) -> List<B>) -> Result<List<B>, String>", suspends=True)
def map_chunks(
    me: Process, items: List, function: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Split a list into up to 64 equal chunks, and call `function` on each in its own job.

    Returns the concatenated results in order, or the first `Err`. Use it when each item is too
    little work for a job, or when several items can share setup work.

    Example: Job.map_chunks([3, 4], fn part -> List.map(part, fn n -> n * n end) end)
             # => Ok([9, 16])
    """
    joined: Variant = yield from map_chunks_(me, items, function)
    return joined
