"""Shared fixtures for the tests of Mesh web servers."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.web.http_client import port_of

PROGRAMS = Path(__file__).parent / "programs"


@pytest.fixture(scope="session")
def http() -> Iterator[int]:
    """Run programs/http.mpl and yield its port."""
    with killing_programs():
        yield port_of(Program(PROGRAMS / "http.mpl"))
