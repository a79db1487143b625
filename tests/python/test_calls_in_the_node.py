"""Iterators and `sys.exit` in the Python calls that a step makes in its node."""

import asyncio
import os
from concurrent.futures import Future
from pathlib import Path
from queue import SimpleQueue
from threading import Thread

import pytest

from meshrt.python.calls.event_loop import Portal
from tests.support import forking
from tests.support.project_files import write_files

CODE = """
import asyncio, sys
from meshrt.python import current_step

queue = list(range(1000))

def claim():
    while queue:
        yield queue.pop()

async def stream():
    try:
        yield 1
        yield 2
    finally:
        await asyncio.sleep(0.05)
        print("closed in attempt", current_step().attempt)

async def stalled():
    try:
        yield 1
        await asyncio.Event().wait()
    finally:
        await asyncio.sleep(0.05)
        print("closed")

kept = []

async def leave():
    sys.exit(0)
"""


def run_step(root: Path, declarations: str, body: str) -> str:
    main = f"""
{declarations}
@step(retries: 0, timeout: 20000) fn work() -> Int do
{body}
end
@workflow fn flow() = work()
fn main() = println("${{Workflow.await(Workflow.start("a", flow), 60000)}}")
"""
    write_files(root, {"main.mpl": main, "tasks.py": CODE})
    return forking.meshc(["run", "main.mpl"], root, dict(os.environ)).stdout


@pytest.mark.slow
def test_iterator_is_not_read_ahead(tmp_path: Path) -> None:
    declarations = """
@python("tasks.claim") fn claim() -> Iter<Int>
@python("len(tasks.queue)", :thread) fn left() -> Int
"""
    body = "let _ = claim() |> Iter.take(10) |> Iter.count()\nleft()"
    assert run_step(tmp_path, declarations, body) == "Ok(990)\n"


def test_step_waits_for_the_cleanup_of_an_async_generator(tmp_path: Path) -> None:
    declaration = '@python("tasks.stream") fn stream() -> Iter<Int>'
    output = run_step(tmp_path, declaration, "stream() |> Iter.take(1) |> Iter.count()")
    assert output == "closed in attempt 1\nOk(1)\n"


def test_step_closes_a_stalled_source_whose_batches_are_still_referenced(tmp_path: Path) -> None:
    declarations = """
@python("tasks.stalled") fn stalled() -> Iter<Int>
@python("tasks.kept.append(function)", :here) fn keep(function :: Fun() -> Int)
"""
    body = """
let batches = stalled().batch(1)
keep(fn -> batches.count() end)
batches.next().unwrap().length()
"""
    assert run_step(tmp_path, declarations, body) == "closed\nOk(1)\n"


def test_closed_portal_rejects_a_call_while_its_cleanup_runs() -> None:
    released: Future[None] = Future()
    portal = Portal(lambda: asyncio.wrap_future(released))
    portal.close()
    failures: SimpleQueue[str] = SimpleQueue()

    def call() -> None:
        with pytest.raises(RuntimeError) as failure:
            portal.call(lambda: asyncio.sleep(0))
        failures.put(str(failure.value))

    Thread(target=call, daemon=True).start()
    assert "is over" in failures.get(timeout=20)
    released.set_result(None)
    portal.join()


@pytest.mark.parametrize(
    "code",
    [
        '"sys.exit(0)", :thread',
        pytest.param('"tasks.leave", :asyncio, :thread', marks=pytest.mark.slow),
        pytest.param('"tasks.leave", :trio', marks=pytest.mark.slow),
    ],
)
def test_exit_in_a_step_fails_only_its_call(tmp_path: Path, code: str) -> None:
    output = run_step(tmp_path, f"@python({code}) fn leave() -> Int", "leave()")
    assert output.startswith("Err(Blocked(") and "leave: SystemExit: 0" in output
