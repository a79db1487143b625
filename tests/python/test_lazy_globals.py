"""A Python host evaluates top-level `let`s and imports packages on first use."""

import sys
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

import meshc.importer
from meshrt.durable.entities import runtime
from meshrt.process import lazy_globals
from meshrt.process.api import scheduler
from meshrt.process.lazy_globals import LazyLet
from meshrt.python import MeshPanic, stop
from meshrt.python.hosting.inbound_calls import in_process
from meshrt.values.panic import Panic
from tests.support.python_host import python_host

PROGRAM = Path(__file__).parent / "lazy.mpl"
ALL_LETS = ["base", "bounds", "unnamed", "model", "counter", "step"]


class Probe:
    """The module `lazy_probe`. Its `note` records a name, and returns once `may_return` is set."""

    def __init__(self) -> None:
        self.names: list[str] = []
        self.may_return = threading.Event()
        self.may_return.set()

    def note(self, name: str) -> int:
        self.names.append(name)
        assert self.may_return.wait(60)
        return len(name)


@pytest.fixture(scope="module")
def directory(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory for all tests, so that they share the compiled program."""
    return tmp_path_factory.mktemp("lazy")


@pytest.fixture
def probe(monkeypatch: pytest.MonkeyPatch) -> Probe:
    probe = Probe()
    monkeypatch.setitem(sys.modules, "lazy_probe", probe)
    return probe


@pytest.fixture
def lazy(directory: Path, probe: Probe) -> Iterator[Any]:
    with python_host(directory):
        yield meshc.importer.install(PROGRAM)


def provide_server_dependencies(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAZY_KEY", "k")
    monkeypatch.setitem(sys.modules, "lazy_payments", SimpleNamespace(Card=type("Card", (), {})))


def test_call_evaluates_only_the_lets_that_it_reads(lazy: Any, probe: Probe) -> None:
    assert (lazy.double(2), lazy.secret(False), probe.names) == (4, "", [])
    assert (lazy.scaled(2), lazy.scaled(3), probe.names) == (37, 53, ["base", "bounds"])
    assert (lazy.Item(4) == lazy.Item(7), probe.names[2:]) == (True, ["step"])
    assert scheduler.token is None


def test_failure_is_raised_at_the_call_and_retried(
    lazy: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(MeshPanic, match=r"cannot initialize `let key` at .*lazy.mpl:\d+: no key"):
        lazy.secret(True)
    with pytest.raises(MeshPanic, match="there is no Python package `lazy_payments`"):
        lazy.names()
    provide_server_dependencies(monkeypatch)
    assert (lazy.secret(True), lazy.names()) == ("k", ["number", "card"])


@pytest.mark.parametrize(
    ("functions", "result", "names"),
    [
        (["step_size", "step_size"], 4, ["step"]),
        (["predict", "predict_in_service"], 5, ["model"]),
    ],
    ids=["threads", "processes"],
)
def test_concurrent_readers_evaluate_a_let_once(
    lazy: Any,
    probe: Probe,
    monkeypatch: pytest.MonkeyPatch,
    functions: list[str],
    result: int,
    names: list[str],
) -> None:
    wait = LazyLet._wait

    def release_and_wait(let: LazyLet, caller: Any) -> None:
        probe.may_return.set()
        wait(let, caller)

    probe.may_return.clear()
    monkeypatch.setattr(LazyLet, "_wait", release_and_wait)
    with ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda name: getattr(lazy, name)(), functions))
    assert (results, probe.names) == ([result, result], names)


def test_only_a_let_that_uses_processes_is_evaluated_again_in_the_next_run(
    lazy: Any, probe: Probe
) -> None:
    assert (lazy.predict(), lazy.next(), lazy.next()) == (5, 8, 9)
    stop()
    assert (lazy.predict(), lazy.next()) == (5, 8)
    assert probe.names == ["model", "counter", "counter"]


@pytest.mark.slow
def test_host_of_entities_evaluates_all_lets_before_a_handler(
    lazy: Any, probe: Probe, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path}/store.db")
    with pytest.raises(MeshPanic, match="there is no Python package `lazy_payments`"):
        lazy.Total.seen()
    provide_server_dependencies(monkeypatch)
    lazy.Total.seen()
    assert probe.names == [*ALL_LETS, "handler"]


def test_client_evaluates_no_other_lets_although_it_has_a_store(
    lazy: Any, probe: Probe, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_STORE", "sqlite:store.db")
    monkeypatch.setenv("MESH_CONNECT", "127.0.0.1:1")
    assert (lazy.next(), probe.names) == (8, ["counter"])


@pytest.mark.slow
def test_background_start_of_hosting_waits_for_all_lets(
    lazy: Any, probe: Probe, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    provide_server_dependencies(monkeypatch)
    started, evaluated = threading.Event(), []

    def on_start() -> None:
        evaluated.append(list(probe.names))
        started.set()

    def start() -> None:
        monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path}/store.db")
        runtime.start_hosting()

    monkeypatch.setattr(runtime, "ON_START", [on_start])
    in_process(lambda _: None, start)
    assert started.wait(60)
    assert evaluated[0] == ALL_LETS


def test_start_of_a_node_evaluates_all_lets(
    lazy: Any, probe: Probe, monkeypatch: pytest.MonkeyPatch
) -> None:
    provide_server_dependencies(monkeypatch)
    lazy.start_node()
    assert probe.names == ALL_LETS


def test_direct_start_of_the_entity_runtime_evaluates_all_lets(
    lazy: Any, probe: Probe, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    provide_server_dependencies(monkeypatch)
    evaluated = threading.Event()

    def on_start() -> None:
        if probe.names == ALL_LETS:
            evaluated.set()

    def start() -> None:
        monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path}/store.db")
        runtime.current_driver()

    monkeypatch.setattr(runtime, "ON_START", [on_start])
    monkeypatch.setattr(runtime, "_START_DELAY", 3600)
    in_process(lambda _: None, start)
    assert evaluated.wait(20)


def test_cycle_of_lets_panics_although_two_threads_enter_it(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(lazy_globals, "LAZY_GLOBALS", [])
    entered, messages = [threading.Event(), threading.Event()], []

    def initialize(index: int) -> tuple[Any, ...]:
        entered[index].set()
        entered[1 - index].wait()
        return lets[1 - index].evaluate()

    def read(let: LazyLet) -> None:
        try:
            let.evaluate()
        except Panic as failure:
            messages.append(failure.message)

    lets = [LazyLet(lambda: initialize(0), "a"), LazyLet(lambda: initialize(1), "b")]
    threads = [threading.Thread(target=read, args=(let,), daemon=True) for let in lets]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(10)
    assert ["depends on itself" in message for message in messages] == [True, True]
