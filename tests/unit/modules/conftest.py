"""Fixtures that write, check and run projects. Each file starts with a line `@ path`."""

import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from meshc.build.pipeline import (
    CompilationFailed,
    analyse_program,
    compile_program,
    render_warnings,
)
from meshc.build.program import ENTRY_MODULE
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import discover
from meshrt.system.loading.loader import install
from tests.support.project_files import write_files


@pytest.fixture
def project(tmp_path: Path) -> Iterator[Callable[[str], Path]]:
    """Return a function that writes a project and returns its directory."""

    def write(text: str) -> Path:
        parts = (part.partition("\n") for part in f"\n{text}".split("\n@ ")[1:])
        return write_files(tmp_path / "shop", {path: f"{body}\n" for path, _, body in parts})

    yield write
    # Installing an empty program also removes the previous program from `sys.modules`.
    sys.meta_path.remove(install({}))


@pytest.fixture
def result_of(project: Callable[[str], Path]) -> Callable[[str], object]:
    """Return a function that compiles a project and calls its function `result`."""

    def run(text: str) -> object:
        inputs = discover(str(project(text.replace("@ main.mpl", "@ main.mpl\nfn main() = ()"))))
        try:
            install(compile_program(inputs)[0].codes)
        except CompilationFailed as failure:
            pytest.fail(render_warnings(failure.diagnostics, color=False), pytrace=False)
        __import__(ENTRY_MODULE)
        vars(sys.modules[ENTRY_MODULE])["__mesh_main__"]()
        return vars(sys.modules[ENTRY_MODULE])["result"]()

    return run


@pytest.fixture
def errors_of(project: Callable[[str], Path]) -> Callable[[str], list[Diagnostic]]:
    """Return a function that checks a project and returns its errors."""

    def check(text: str) -> list[Diagnostic]:
        try:
            analyse_program(discover(str(project(text))), needs_main=False)
        except CompilationFailed as failure:
            return [error for error in failure.diagnostics if error.severity == "error"]
        return []

    return check
