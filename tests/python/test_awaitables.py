"""Awaitables, async generators and async context managers that Python code returns."""

from collections.abc import Iterator
from concurrent.futures import Future
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.python import MeshPanic, StringException
from tests.python import async_code
from tests.support.python_host import python_host

SOURCE = """
@python("CODE.Pool") pub type Pool
@python("CODE.note"OPTION) pub fn unit(n :: Int)
@python("CODE.note"OPTION) pub fn number(n :: Int) -> Int
@python("CODE.note"OPTION) pub fn items(n :: List<Int>) -> List<Int>? ! String
@python("CODE.twice"OPTION) pub fn twice(n :: Int) -> Int
@python("abs"OPTION) pub fn ordinary(n :: Int) -> Int
@python("CODE.fail"OPTION) pub fn fail() -> () ! String
@python("CODE.on_trio"OPTION) pub fn on_trio()
@python("CODE.Pool"OPTION) pub fn connect()
@python("CODE.note(CODE.Pool())"OPTION) pub fn opened() -> Pool
@python("CODE.Pool") pub fn pool() -> Pool
@python("CODE.Pool") pub fn anything() -> Python
@python("value"OPTION) pub fn discard(value :: Python)
@python("CODE.numbers"OPTION) fn numbers() -> Iter<Int>
@python("CODE.session()", :withOPTION) fn session(body :: Fun(Int) -> Int) -> Int
pub fn collect() -> List<Int> = List.collect(numbers())
pub fn divide(by :: Int) -> Int = session(fn n -> n / by end)
pub fn apply(f :: Fun(Int) -> Int) -> Int = f(1)
"""

PROCESSES = """
@python("CODE.hang") fn hang()
@python("CODE.started.wait(60)") fn wait()
@python("CODE.session(asyncio.get_running_loop())", :with, :asyncio)
fn on_loop(body :: Fun(Int) -> Int) -> Int
pub fn use_loop() -> Int = on_loop(fn n -> n end)
actor hanging() do
  hang()
end
pub fn kill() do
  let pid = spawn(hanging)
  wait()
  Process.exit(pid, "kill")
end
"""

ROUTES = {
    "direct": ("", ""),
    "thread": ("", PROCESSES),
    "here": (", :here", PROCESSES),
    "asyncio": (", :asyncio", PROCESSES),
    "step": ("", f"{PROCESSES}@step fn work() = unit(1)\n@workflow fn flow() = work()\n"),
}


@pytest.fixture(scope="module", params=ROUTES)
def mesh(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    option, rest = ROUTES[request.param]
    directory: Path = tmp_path_factory.mktemp("awaiting")
    source = (SOURCE + rest).replace("OPTION", option).replace("CODE", async_code.__name__)
    (directory / "awaiting.mpl").write_text(source)
    with python_host(directory):
        yield meshc.importer.install("awaiting.mpl")


@pytest.fixture(autouse=True)
def _clear_notes() -> None:
    async_code.notes.clear()


def test_awaitable_is_awaited_for_every_result_type(mesh: Any) -> None:
    assert (mesh.unit(1), mesh.number(2), mesh.items([3]), mesh.twice(4)) == (None, 2, [3], 4)
    assert async_code.notes == [1, 2, [3], 4]
    assert mesh.ordinary(-1) == 1
    assert mesh.apply(async_code.note) == 1
    with pytest.raises(StringException, match="ValueError: no"):
        mesh.fail()


def test_awaitable_that_returns_itself_is_awaited_once(mesh: Any) -> None:
    mesh.connect()
    assert len(async_code.notes) == 1


def test_value_of_an_opaque_result_type_is_not_awaited(mesh: Any) -> None:
    mesh.pool()
    mesh.anything()
    assert [mesh.opened()] == async_code.notes


def test_async_generator_is_an_iterator(mesh: Any) -> None:
    assert mesh.collect() == [0, 1, 2]


def test_async_context_manager_exits_in_its_task(mesh: Any) -> None:
    assert mesh.divide(1) == 7
    with pytest.raises(MeshPanic, match="zero"):
        mesh.divide(0)
    assert async_code.notes == [True, True]


def test_trio_function_is_reported_with_its_option(mesh: Any) -> None:
    with pytest.raises(MeshPanic, match="declare the function with `:trio`"):
        mesh.on_trio()


def test_code_that_has_not_run_cannot_be_discarded(mesh: Any) -> None:
    lazy = (n for n in [1]), async_code.numbers(), async_code.session(), [async_code.note(1)]
    for value in (*lazy, Future(), [Future()]):
        with pytest.raises(MeshPanic, match="whose code has not run"):
            mesh.discard(value)
    mesh.discard([1])


@pytest.mark.parametrize("mesh", ["thread"], indirect=True)
def test_exit_of_the_process_cancels_the_awaitable(mesh: Any) -> None:
    mesh.kill()
    assert async_code.cancelled.wait(20)


@pytest.mark.parametrize("mesh", ["thread"], indirect=True)
def test_context_manager_can_be_created_on_the_loop(mesh: Any) -> None:
    assert mesh.use_loop() == 7
