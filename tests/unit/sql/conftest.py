"""Fixtures for database tests that run inside a Mesh process."""

import os
from collections.abc import Callable, Iterator
from typing import Any

import pytest

from meshrt.program.startup import run
from tests.support.postgres.databases import connect
from tests.unit.sql.pools import DATABASES


@pytest.fixture
def in_process() -> Callable[[Callable[..., Any]], Any]:
    """Return a function that runs a generator function as `main` and returns its result."""

    def start(main: Callable[..., Any]) -> Any:
        results = []

        def outer(me: Any) -> Any:
            results.append((yield from main(me)))

        assert run(outer) == 0
        return results[0]

    return start


@pytest.fixture
def control(postgres: str) -> Any:
    """A libpq connection to the suite's own server, for tests that need its roles or TLS."""
    if "MESH_TEST_DATABASE_URL" in os.environ:
        pytest.skip("cannot reconfigure the server in MESH_TEST_DATABASE_URL")
    return connect(postgres)


@pytest.fixture(scope="module", autouse=True)
def close_memory_databases() -> Iterator[None]:
    with DATABASES:
        yield
