"""Fixtures for tests that run several Mesh programs."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.cluster.mesh_programs import Member, Program, killing_programs
from tests.support.free_ports import reserved_ports


@pytest.fixture
def member() -> Iterator[type[Member]]:
    """Provide a factory for cluster members: `member("a", ticktime=1.0)`."""
    with killing_programs():
        yield Member


@pytest.fixture
def program(tmp_path: Path) -> Iterator[Callable[..., Program]]:
    """Provide a function that runs Mesh source code: `program("name", SOURCE, "argument")`."""

    def start(name: str, text: str, *arguments: str, **options: Any) -> Program:
        path = tmp_path / f"{name}.mpl"
        path.write_text(text)
        return Program(path, *arguments, **options)

    with killing_programs():
        yield start


@pytest.fixture
def run() -> Iterator[Callable[..., Program]]:
    """Provide a function that runs a file or project in `programs/`: `run("values", "arg")`."""
    folder = Path(__file__).parent / "programs"

    def start(name: str, *arguments: str) -> Program:
        project = folder / name
        path = project if project.is_dir() else folder / f"{name}.mpl"
        # Tests suspend these nodes, which must stay connected even on a busy machine.
        return Program(path, *arguments, ticktime=60.0)

    with killing_programs():
        yield start


@pytest.fixture
def port() -> Iterator[int]:
    """Reserve a free port for this test."""
    with reserved_ports(1) as (port,):
        yield port
