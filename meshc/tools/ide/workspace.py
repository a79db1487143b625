"""A project that is asked again and again while its texts change.

Texts go in, facts come out: what is wrong, what each name means and has for a type. A change costs
what it touches. Items that are as they were keep their trees (`meshc.syntax.item_cache`); a module
is checked again when its text has changed, or the interface of one that it may see
(`module_interface`). Modules are checked one by one, so that whoever asks for a file need not wait
for those that import it. What comes out is what a fresh workspace says of the same texts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Diagnostic, too_deep
from meshc.discovery import InputFile, Inputs, ProjectError
from meshc.modules import Project, ProjectModule, resolve
from meshc.modules.project import (
    dependency_order,
    entry_path,
    index_modules,
    parse_module,
)
from meshc.modules.scope import ModuleScope
from meshc.source import Source
from meshc.syntax.item_cache import ItemCache
from meshc.syntax.lexer import Scan
from meshc.syntax.nesting_limit import TREE_LIMIT, deepest, recursion_limit
from meshc.syntax.recovery.cascading_errors import without_consequences
from meshc.syntax.soft_keywords import is_test_file
from meshc.tools.ide.module_interface import ModuleInterface, interface_of
from meshc.tools.ide.name_table import Names, names_of
from meshc.tools.ide.symbol_resolver import SymbolResolver
from meshc.tools.ide.symbols import Occurrence, Symbol
from meshc.tools.ide.token_index import TokenIndex
from meshc.types import infer
from meshc.types.environment.declarations import Interface
from meshc.types.inference_cache import InferenceCache
from meshc.types.invalidation import Declared, changed_names, type_names, words
from meshc.types.main_check import missing_main
from meshc.types.typed import TypedModule


@dataclass(slots=True, eq=False)
class _File:
    """A file as it is now: `module` and its syntax errors are None and empty until it is parsed."""

    input: InputFile
    kept: ItemCache = field(default_factory=ItemCache)
    groups: InferenceCache = field(default_factory=InferenceCache)
    module: ProjectModule | None = None
    mistakes: list[Diagnostic] = field(default_factory=list)


@dataclass(slots=True, eq=False)
class Analysis:
    """What is known of one module. `diagnostics` are its syntax errors and all others, in the order
    of `meshc check`; `paths` the modules of the project by the names that imports use, `modules`
    all of them."""

    module: ProjectModule
    scope: ModuleScope
    typed: TypedModule
    diagnostics: list[Diagnostic]
    mistakes: list[Diagnostic]
    paths: dict[str, str]
    modules: dict[str, TypedModule]
    scanned: Scan | None = None
    _names: Names | None = None
    _face: ModuleInterface | None = None

    @property
    def source(self) -> Source:
        return self.module.source

    def all_are_known(self, modules: dict[str, TypedModule]) -> None:
        """All modules of the project are checked."""
        if self.modules.keys() != modules.keys():
            self._names = None
        self.modules = modules

    @property
    def face(self) -> ModuleInterface:
        """What other modules can see of it. Made when first asked for."""
        if self._face is None:
            self._face = interface_of(self.source, self.module.tree, self.typed.interface)
        return self._face

    @property
    def meanings(self) -> SymbolResolver:
        interfaces = {name: typed.interface for name, typed in self.modules.items()}
        return SymbolResolver(self.scope, {**interfaces, self.scope.name: self.typed.interface})

    @property
    def names(self) -> Names:
        """All names of the module. Made when first asked for."""
        if self._names is None:
            with recursion_limit(TREE_LIMIT):
                words = TokenIndex(self.source, self.scanned)
                self._names = names_of(
                    self.module.tree, self.typed, self.meanings, self.paths, words
                )
        return self._names


class _Needs(NamedTuple):
    """All that the check of a module depends on besides its own text. `explained` are names that
    other modules have, or hide behind syntax errors: they only matter to what is wrong."""

    environment: tuple[object, ...]
    imported: Declared
    explained: tuple[object, ...]


@dataclass(slots=True, eq=False)
class _Checked:
    """A module as it was checked, and what that depended on."""

    tree: object
    needs: _Needs
    analysis: Analysis
    names: set[str] | None = None

    def holds(self, tree: object, needs: _Needs) -> bool:
        """Whether the module would be checked with the same result."""
        if self.tree is not tree or self.needs.environment != needs.environment:
            return False
        typed = self.analysis.typed
        if typed.errors and self.needs != needs:
            return False
        changed = changed_names(self.needs.imported, needs.imported)
        if changed and self.names is None:
            self.names = words(typed.source.text) | type_names(typed.types.values())
        return not changed or self.names is None or self.names.isdisjoint(changed)


class Workspace:
    """The files of one project, or one file by itself. Test files are programs of their own, whose
    other modules are those of the project. One that is asked once need not be what `keeps`."""

    def __init__(self, inputs: Inputs, *, keeps: bool = True) -> None:
        self._keeps = keeps
        self._unreadable: dict[str, str] = {}
        self.root = inputs.root
        self._single = inputs.single
        self._manifest = inputs.manifest
        self._written_entry = inputs.entry
        self._files = {file.relative: _File(file) for file in inputs.files}
        self._checked: dict[str, _Checked] = {}
        self._found: dict[str, Analysis] = {}
        self._steps: Iterator[None] | None = None
        self._is_current = False
        self._typed: dict[str | None, dict[str, TypedModule]] = {}
        self._open: set[str] = set()
        self.problem: str | None = None

    # ------------------------------------------------------------ texts

    @property
    def files(self) -> list[str]:
        """The paths of all files inside the project."""
        return list(self._files)

    def text(self, relative: str) -> str | None:
        """The text of a file as the workspace has it."""
        file = self._files.get(relative)
        return file.input.data.decode("utf-8", "replace") if file is not None else None

    def change(self, relative: str, shown: str, text: str) -> None:
        """A file has this text now, or is new. `shown` is its path for messages."""
        data = text.encode("utf-8", "surrogatepass")
        file = self._files.get(relative)
        if file is None:
            self._files[relative] = _File(InputFile(relative, shown, data))
        elif file.input.data != data:
            file.input = InputFile(relative, shown, data)
            self._unreadable.pop(relative, None)
            file.module = None
        else:
            return
        self._begin_anew()

    def remove(self, relative: str) -> None:
        """A file is gone."""
        if self._files.pop(relative, None) is not None:
            self._checked.pop(relative, None)
            self._begin_anew()

    def _begin_anew(self) -> None:
        self._steps, self._is_current, self._found = None, False, {}

    # ------------------------------------------------------------ facts

    def analysis(self, relative: str) -> Analysis | None:
        """What is known of a file, as soon as it is. What it tells of the modules that use it may
        be as it was when all were last checked; `analyses` tells all."""
        while (relative not in self._found or not self._typed) and self.advance():
            pass
        return self._found.get(relative)

    def analyses(self) -> dict[str, Analysis]:
        """What is known of all files, by their paths in the project. `problem` is set to what has
        no place in any of them."""
        while self.advance():
            pass
        return self._found

    def advance(self) -> bool:
        """Check one more module. False if all are checked, or none can be after an exception."""
        if self._is_current:
            return False
        with recursion_limit(TREE_LIMIT):
            if self._steps is None:
                self._steps = self._analyse()
            self._is_current = next(self._steps, self) is self
        return not self._is_current

    def taken_over(self, relative: str) -> int:
        """How many groups of declarations of a file were taken over when it was checked last."""
        return self._files[relative].groups.taken

    def missing_main(self) -> str | None:
        """Why the program cannot be started; None if it can."""
        entries = [found.typed for found in self.analyses().values() if found.module.entry]
        return missing_main(entries[0]) if entries else None

    def trial(self, texts: Mapping[str, str]) -> Workspace:
        """A workspace in which some files have other texts; this one stays as it is."""
        other = Workspace(Inputs(self.root, self._single, self._manifest, [], self._written_entry))
        other._files = {
            name: replace(file, kept=ItemCache(), groups=InferenceCache())
            for name, file in self._files.items()
        }
        other._checked, other._open = dict(self._checked), set(self._open)
        for name, text in texts.items():
            other.change(name, self._files[name].input.shown, text)
        return other

    def occurrences(self, symbol: Symbol) -> Iterator[tuple[Analysis, Occurrence]]:
        """All places of a project that have the name of a symbol."""
        for analysis in self.analyses().values():
            for name in analysis.names.occurrences:
                if name.symbol == symbol:
                    yield analysis, name

    def _analyse(self) -> Iterator[None]:
        """Check all modules, with a pause behind each."""
        self.problem = None
        tests = [name for name in self._files if is_test_file(name) and not self._single]
        files = [name for name in self._files if name not in tests]
        entry = self._entry()
        parsed = [self._parsed(name, name == entry) for name in files]
        yield from self._check(parsed)
        if tests:
            others = [module for module in parsed if not module.entry]
            shared = {a.scope.name: a.typed for a in self._found.values() if not a.module.entry}
            for name in tests:
                yield from self._check([*others, self._parsed(name, True)], shared, name)

    def _entry(self) -> str | None:
        """The entry file. That there is none is a problem of the project, not of its modules."""
        inputs = Inputs(
            self.root,
            self._single,
            self._manifest,
            [file.input for name, file in self._files.items() if not is_test_file(name)],
            self._written_entry,
        )
        if self._single:
            return next(iter(self._files), None)
        try:
            return entry_path(inputs)
        except ProjectError as problem:
            self.problem = str(problem)
            return None

    def _parsed(self, relative: str, is_entry: bool) -> ProjectModule:
        file = self._files[relative]
        if file.module is None or file.module.entry != is_entry:
            kept = file.kept if self._keeps else None
            try:
                parsed = parse_module(file.input, is_entry, self._single, kept)
            except ProjectError as problem:
                # It is no UTF-8; what can be read of it counts.
                self._unreadable[relative] = str(problem)
                text = file.input.data.decode("utf-8", "replace").encode()
                sound = InputFile(relative, file.input.shown, text)
                parsed = parse_module(sound, is_entry, self._single, kept)
            file.module, file.mistakes = parsed
        return file.module

    def _check(
        self,
        modules: list[ProjectModule],
        known: dict[str, TypedModule] | None = None,
        only: str | None = None,
    ) -> Iterator[None]:
        """Check modules, each after those that it imports. With `only` the others are `known`."""
        ordered, by_name = self._ordered(modules)
        scopes, problems = resolve(Project(ordered, [], by_name))
        for problem in self._unreadable.values():
            self.problem = problem
        paths = {name: module.name for name, module in by_name.items()}
        typed: dict[str, TypedModule] = {}
        found: list[Analysis] = []
        faces: dict[str, Analysis] = {}
        for module, scope in zip(ordered, scopes, strict=True):
            if only is not None and module.relative != only:
                typed[scope.name] = (known or {})[scope.name]
                continue
            before = typed if only is None else {**(known or {})}
            analysis = self._module(module, scope, dict(before), faces, problems, paths)
            typed[scope.name], faces[scope.name] = analysis.typed, analysis
            # Until the others are checked they are as they were.
            analysis.modules = {**self._typed.get(only, {}), **typed}
            found.append(analysis)
            self._found[module.relative] = analysis
            yield
        for analysis in found:
            analysis.all_are_known(typed)
        self._typed[only] = typed

    def _scanned(self, module: ProjectModule) -> Scan | None:
        """The tokens of a module, if they are at hand."""
        return self._files[module.relative].kept.scanned if self._keeps else None

    def _ordered(
        self, modules: list[ProjectModule]
    ) -> tuple[list[ProjectModule], dict[str, ProjectModule]]:
        """Return the modules in dependency order, and by the names that imports use."""
        try:
            by_name = index_modules(modules)
            return dependency_order(modules, by_name), by_name
        except ProjectError as problem:
            self.problem = str(problem)
        # Each is checked as far as it can be.
        by_name = {}
        return [
            by_name.setdefault(m.path_name, m) for m in modules if m.path_name not in by_name
        ], {}

    def _module(
        self,
        module: ProjectModule,
        scope: ModuleScope,
        before: dict[str, TypedModule],
        faces: dict[str, Analysis],
        problems: Iterable[Diagnostic],
        paths: dict[str, str],
    ) -> Analysis:
        own = [each for each in problems if each.source is module.source]
        needs = _needs(scope, faces, before, self._open) if self._keeps else _Needs((), {}, ())
        last = self._checked.get(module.relative)
        if last is not None and last.holds(module.tree, needs):
            kept = last.analysis
            others = (label.source for d in kept.diagnostics for label in d.labels)
            if not own and all(s is None or s is module.source for s in others):
                return replace(kept, modules=before, paths=paths, scope=scope)
        try:
            groups = self._files[module.relative].groups
            groups.environment = (needs.environment, scope.unresolved, scope.incomplete)
            groups.imported = needs.imported
            typed, wrong = infer(scope, before, groups if self._keeps else None)
        except RecursionError:
            interface = Interface(scope.name, lost=scope.tree.lost)
            typed = TypedModule(scope.name, scope.source, scope.tree, interface)
            wrong = [too_deep(scope.source, deepest(scope.tree))]
        mistakes = self._files[module.relative].mistakes
        wrong = without_consequences(module.tree, mistakes, [*own, *wrong])
        diagnostics = [*mistakes, *wrong]
        diagnostics.sort(key=lambda d: (d.severity == "warning", d.span))
        analysis = Analysis(
            module, scope, typed, diagnostics, mistakes, paths, before, self._scanned(module)
        )
        self._checked.pop(module.relative, None)
        self._open.discard(scope.name)
        if not typed.interface.is_closed:
            self._open.add(scope.name)
        elif not own:
            self._checked[module.relative] = _Checked(module.tree, needs, analysis)
        return analysis


def _needs(
    scope: ModuleScope, faces: dict[str, Analysis], before: dict[str, TypedModule], open_: set[str]
) -> _Needs:
    """What a module depends on. A module whose types its users decide is another one each time."""
    imported = {*scope.visible, *scope.qualifiers.values()}
    closed = {name: faces[name].face for name in before if name in faces and name not in open_}
    names: dict[str, str] = {}
    for module, face in closed.items():
        for meanings in (face.types, face.values) if module in imported else (face.types,):
            for name, meaning in meanings.items():
                names[name] = f"{names.get(name, '')}\n{module}: {meaning}"
    environment = (
        scope.names,
        scope.qualifiers,
        scope.library_names,
        scope.visible,
        scope.entry,
        tuple(
            (name, closed[name].shape) if name in closed else module
            for name, module in before.items()
        ),
    )
    return _Needs(environment, names, (scope.offers, *(face.lost for face in closed.values())))
