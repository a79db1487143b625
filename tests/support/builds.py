"""Comparison of incremental builds with builds that use no cache."""

from collections.abc import Callable, Mapping
from types import CodeType

from meshc.build import pipeline
from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.program import Program
from meshc.diagnostics import render
from meshc.discovery import InputFile, Inputs, ProjectError


def inputs_of(sources: Mapping[str, str]) -> Inputs:
    """Return a project of the given sources, which are keyed by file name without the extension."""
    files = [InputFile(f"{n}.mpl", f"{n}.mpl", sources[n].encode()) for n in sorted(sources)]
    return Inputs(".", False, None, files)


def outcome(compile_: Callable[[], tuple[Program, object]]) -> object:
    """Return everything that a user can observe of a compilation."""
    try:
        program, _ = compile_()
    except pipeline.CompilationFailed as failed:
        return [render(diagnostic) for diagnostic in failed.diagnostics]
    except ProjectError as error:
        return str(error)
    codes = [(name, _with_names(code)) for name, code in program.codes.items()]
    return codes, program.uses_processes, program.warnings


def _with_names(code: CodeType) -> object:
    """Return a code object with the names that its equality ignores."""
    inner = [_with_names(value) for value in code.co_consts if isinstance(value, CodeType)]
    return code, code.co_qualname, code.co_filename, inner


def verified_build(
    inputs: Inputs, disabled: frozenset[str] = frozenset(), *, measured: bool = False
) -> Build:
    """Run a build on the disk cache, and assert that it equals a build without a cache."""
    build = Build(inputs, ModuleStore())
    incremental = outcome(lambda: build.compile(disabled, measured=measured))
    cold = outcome(lambda: pipeline.compile_program(inputs, disabled, measured=measured))
    assert incremental == cold
    return build
