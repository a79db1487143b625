"""Fixtures for the tests that define workflows in Python."""

from collections.abc import Generator, Iterator

import pytest

from meshrt.durable.entities import runtime
from meshrt.durable.entities.rules import placement
from meshrt.durable.store import shards
from meshrt.durable.workflows.registry import STEP_ROLES, STEPS, STEPS_BY_VALUE, WORKFLOWS
from meshrt.process.core.test_mode import TEST_MODE
from tests.support.store_template import store_template  # noqa: F401 - a fixture
from tests.unit.durable.workflows.program import Program


@pytest.fixture
def empty_program(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Run without any entity types or workflows, on a store in memory."""
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    monkeypatch.setattr(runtime, "TYPES", {})
    for registry in WORKFLOWS, STEP_ROLES, STEPS, STEPS_BY_VALUE:
        registry.clear()
    yield
    WORKFLOWS.clear()


@pytest.fixture
def program(empty_program: None, monkeypatch: pytest.MonkeyPatch) -> Iterator[Program]:
    """Return a program in virtual time. It has few shards, so that it starts quickly."""

    def clear_caches() -> None:
        shards.shards_of.cache_clear()
        placement.homes_of.cache_clear()

    monkeypatch.setattr(shards.SHARDING, "count", 4)
    clear_caches()
    yield Program(monkeypatch)
    clear_caches()


@pytest.hookimpl(wrapper=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> Generator[None, object, object]:
    # The runtime wraps the standard streams, which pytest replaces before a fixture's teardown.
    program = pyfuncitem.funcargs.get("program")
    if not isinstance(program, Program):
        return (yield)
    try:
        result = yield
        program.check()
        return result
    finally:
        program.close()
