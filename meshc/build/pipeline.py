"""The compiler: every pass, in order.

    text ─parse→ tree ─resolve→ names ─infer→ typed tree ─effects, lower→ Python ast ─→ code

`analyse_program` goes as far as the typed trees, which is all that checking needs; `lower_program`
and `compile_program` do the rest. A pass reports what it finds and goes on; the pipeline stops
before a pass whose input would be broken.

Meanwhile the recursion limit is high (`meshc.syntax.nesting_limit`) and the cyclic garbage
collector is off: trees and parse nodes would make it walk the same live objects again and again.
"""

from __future__ import annotations

import ast
import gc
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import CodeType

from meshc.build.module_cache import ModuleCache, needed_by_others
from meshc.build.program import Program
from meshc.diagnostics import render
from meshc.diagnostics.diagnostic import Diagnostic, too_deep
from meshc.discovery import Inputs, ProjectError
from meshc.effects import Effects, analyse
from meshc.lower.pyast.qualnames import with_qualnames
from meshc.modules import Project, load, resolve
from meshc.modules.naming import python_name
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import ALL_PASSES, generate
from meshc.source import Span
from meshc.syntax.nesting_limit import ORIGINAL_LIMIT, TREE_LIMIT, deepest, recursion_limit
from meshc.types import infer
from meshc.types.main_check import missing_main
from meshc.types.typed import TypedModule


class CompilationFailed(Exception):
    """A program with errors; `diagnostics` holds them, and the warnings found on the way,
    in the order in which they are shown."""

    def __init__(self, diagnostics: list[Diagnostic]) -> None:
        super().__init__("Compilation failed due to errors above.")
        self.diagnostics = diagnostics


@dataclass(slots=True)
class Analysis:
    """A program without errors: its typed modules, dependencies first, and its warnings."""

    modules: list[TypedModule]
    effects: Effects
    warnings: list[Diagnostic]


def compile_program(
    inputs: Inputs,
    disabled: frozenset[str] = frozenset(),
    shared: ModuleCache | None = None,
    *,
    measured: bool = False,
) -> tuple[Program, list[Diagnostic]]:
    """Compile a whole program; also gives its warnings. `disabled` names the optimizer
    passes to skip, and `measured` is that of `program_of`.

    Raises CompilationFailed, or ProjectError for what has no place in a source file.
    """
    analysis = analyse_program(inputs, shared=shared)
    return program_of(analysis, disabled, shared, measured=measured), analysis.warnings


def program_of(
    analysis: Analysis,
    disabled: frozenset[str] = frozenset(),
    shared: ModuleCache | None = None,
    *,
    measured: bool = False,
) -> Program:
    """The code of an analysed program; with `measured` the line tables of all modules but the entry
    module tell of each branch. Raises as `compile_program` does."""
    with _compiling():
        codes = _compile_all(analysis, disabled, shared, measured)
    warnings = rendered(analysis.warnings, color=False), rendered(analysis.warnings, color=True)
    return Program(codes, analysis.effects.uses_processes, warnings)


def rendered(warnings: Iterable[Diagnostic], *, color: bool) -> str:
    """Warnings as `Program.warnings` has them."""
    return "".join(render(warning, color=color) + "\n" for warning in warnings)


def _compile_all(
    analysis: Analysis, disabled: frozenset[str], shared: ModuleCache | None, measured: bool
) -> dict[str, CodeType]:
    """The code of every module, by its Python name. The entry module comes last where anything is
    shared."""
    made = shared.codes if shared is not None else {}
    entry = analysis.modules[-1]
    needed = needed_by_others(analysis.effects, entry) if shared is not None else None
    codes: dict[str, CodeType] = {}
    for module in analysis.modules:
        code = made.get((module, needed, disabled))
        if code is None:
            tree = lower_module(
                analysis, module, disabled, measured=measured and module is not entry
            )
            with _optimizer_hint(disabled):
                code = _code(tree, module)
            if module is not entry:
                made[module, needed, disabled] = code
        codes[python_name(module.name)] = code
    return codes


def analyse_program(
    inputs: Inputs, *, needs_main: bool = True, shared: ModuleCache | None = None
) -> Analysis:
    """Parse, resolve and check a program, or a module with those that it imports. Raises as
    `compile_program` does."""
    with _compiling():
        project = load(inputs, shared.parsed if shared is not None else None)
        modules, diagnostics = _infer_all(project, shared)
        _stop_on_errors(diagnostics)
        if needs_main:
            _require_main(project, modules)
        return Analysis(modules, analyse(modules), diagnostics)


def lower_program(
    analysis: Analysis, disabled: frozenset[str] = frozenset()
) -> Iterator[tuple[TypedModule, ast.Module]]:
    """The Python syntax tree of every module, dependencies first."""
    for module in analysis.modules:
        yield module, lower_module(analysis, module, disabled)


def lower_module(
    analysis: Analysis, module: TypedModule, disabled: frozenset[str], *, measured: bool = False
) -> ast.Module:
    """The Python syntax tree of one module of a program; `measured` is that of `generate`."""
    with _optimizer_hint(disabled), _compiling(), _depth_of(module):
        return generate(module, analysis.effects, disabled, measured=measured)


def _infer_all(
    project: Project, shared: ModuleCache | None
) -> tuple[list[TypedModule], list[Diagnostic]]:
    """Check every module against those before it. A module's errors come before its
    warnings, and both in the order of their places. A syntax error hides what it may be the cause
    of, and nothing else."""
    scopes, diagnostics = resolve(project)
    checked = shared.checked if shared is not None else {}
    if shared is not None:
        # So that what is shared does not depend on it.
        scopes.sort(key=lambda scope: scope.entry)
    by_module: dict[str, list[Diagnostic]] = {scope.source.path: [] for scope in scopes}
    typed: dict[str, TypedModule] = {}
    for scope in scopes:
        if scope.tree not in checked:
            with _depth_of(scope):
                checked[scope.tree] = infer(scope, typed)
        typed[scope.name], found = checked[scope.tree]
        diagnostics += found
    checked.pop(project.entry.tree)
    if not all(module.interface.is_closed for module in typed.values() if module.interface):
        # The next program may use them at other types.
        checked.clear()
    for diagnostic in diagnostics:
        by_module[diagnostic.source.path].append(diagnostic)
    if project.diagnostics:
        _add_mistakes(project, by_module)
    ordered: list[Diagnostic] = []
    for found in by_module.values():
        found.sort(key=lambda d: (d.severity == "warning", d.span))
        ordered += found
    return list(typed.values()), ordered


def _add_mistakes(project: Project, by_module: dict[str, list[Diagnostic]]) -> None:
    """Add the syntax errors of a project to what else is wrong with its modules."""
    from meshc.syntax.recovery.cascading_errors import without_consequences

    for module in project.modules:
        path = module.source.path
        mistakes = [each for each in project.diagnostics if each.source is module.source]
        by_module[path] = mistakes + without_consequences(module.tree, mistakes, by_module[path])


def _stop_on_errors(diagnostics: list[Diagnostic]) -> None:
    if any(diagnostic.severity == "error" for diagnostic in diagnostics):
        raise CompilationFailed(diagnostics)


def _require_main(project: Project, modules: list[TypedModule]) -> None:
    missing = missing_main(next(module for module in modules if module.name == project.entry.name))
    if missing is not None:
        raise ProjectError(missing)


def _code(tree: ast.Module, module: TypedModule) -> CodeType:
    path = module.source.path
    try:
        with _depth_of(module), recursion_limit(ORIGINAL_LIMIT):
            code = compile(tree, path, "exec", dont_inherit=True)
    except SyntaxError as error:
        # A valid tree can only exceed the limit on nested blocks. Anything else is our bug.
        if "nested" not in error.msg:
            raise
        line = error.lineno or 1
        start = module.source.line_starts()[line - 1]
        text = module.source.line_text(line)
        span = Span(start + len(text) - len(text.lstrip()), start + len(text))
        found = too_deep(module.source, span)
        found.helps = [f"move the inner blocks into a function (Python reports: {error.msg})"]
        raise CompilationFailed([found]) from None
    return with_qualnames(code, module)


@contextmanager
def _optimizer_hint(disabled: frozenset[str]) -> Iterator[None]:
    """Add a note that suggests `--no-optimize` to a crash of code generation, if any pass is on."""
    try:
        yield
    except (CompilationFailed, ProjectError):
        raise
    except Exception as defect:
        if ALL_PASSES - disabled:
            defect.add_note("compiling with --no-optimize may avoid it")
        raise


# ------------------------------------------------------------- the interpreter's settings


@contextmanager
def _compiling() -> Iterator[None]:
    """No garbage collection, deep recursion; the settings found are put back."""
    collecting = gc.isenabled()
    gc.disable()
    try:
        with recursion_limit(TREE_LIMIT):
            yield
    finally:
        if collecting:
            gc.enable()


@contextmanager
def _depth_of(module: ModuleScope | TypedModule) -> Iterator[None]:
    """Turns running out of recursion into an error at the place that is nested most deeply."""
    try:
        yield
    except RecursionError:
        raise CompilationFailed([too_deep(module.source, deepest(module.tree))]) from None
