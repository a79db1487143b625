"""Generation of the wrapper modules of a program."""

import ast
from collections.abc import Iterator

from meshc.bindings.context import BindingContext
from meshc.bindings.definitions import Definitions
from meshc.bindings.exceptions import error_types
from meshc.bindings.names import hidden_builtins, module_path, public_names
from meshc.discovery import MAIN, Inputs, module_name
from meshc.effects import Effects, Unit, bound_to_processes
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.global_names import plan
from meshc.lower.pyast.names import Globals, slot_name
from meshc.modules.blocks import split_inputs
from meshc.modules.naming import ENTRY, python_name
from meshc.syntax import tree
from meshc.syntax.soft_keywords import is_test_file
from meshc.types.typed import TypedModule
from meshrt.system.loading.loader import WRAPPER_ROOT


def wrapper_sources(effects: Effects, inputs: Inputs) -> dict[str, str]:
    """Return the input of `meshrt.system.loading.loader.compile_wrappers` for a program."""
    return {name: ast.unparse(source) for name, source in bindings(effects, inputs, WRAPPER_ROOT)}


def bindings(effects: Effects, inputs: Inputs, package: str) -> Iterator[tuple[str, ast.Module]]:
    """Yield the qualified name and the AST of each wrapper module.

    The blocking ones are in `package`, and the async ones in `package.aio`.
    """
    relative = {module_name(file.relative): file.relative for file in split_inputs(inputs).files}
    # This is the name of a `main.mpl` that is not the entry file.
    relative.setdefault(f"{ENTRY}.{ENTRY}", MAIN[0])
    unique = Globals()
    modules = [*effects.modules.values()]
    places = {ENTRY: ""}
    for module in modules:
        if module.name != ENTRY:
            places[module.name] = "." + unique.claim(module_path(relative[module.name]))
    bound = effects.bound or bound_to_processes(modules, effects)
    paths = {name: package + place for name, place in places.items()}
    errors = error_types(modules)
    for module in modules:
        builder = _Module(effects, module, paths, errors)
        blocking = builder.source(bound)
        asynchronous = _Module(effects, module, paths, errors).source(bound, builder.exported)
        for root, source in ((package, blocking), (f"{package}.aio", asynchronous)):
            if module.name == ENTRY:
                _import_submodules(source, root, [places[m.name] for m in modules])
            yield root + places[module.name], source


def _import_submodules(source: ast.Module, root: str, places: list[str]) -> None:
    """Make the package `root` import its modules, whose `places` are in dependency order."""
    at = places.index("")
    # The docstring and the `__future__` import must come first.
    for position, group in ((len(source.body), places[at + 1 :]), (2, places[:at])):
        if group:
            source.body[position:position] = ast.parse(
                "from meshrt.python.imports.name_lookup import import_wrappers as __mesh_import__\n"
                f"__mesh_import__({[root + place for place in group]!r})"
            ).body


class _Module:
    """The builder of one wrapper module. `source` sets `exported` to its public names."""

    exported: set[str]

    def __init__(
        self,
        effects: Effects,
        typed: TypedModule,
        paths: dict[str, str],
        errors: set[tuple[str, str]],
    ) -> None:
        self.effects = effects
        self.typed = typed
        self.names = Globals()
        python_names = public_names(typed)
        taken = {*python_names.values(), *_parameters(typed)}
        # An import must not hide a submodule.
        prefix = f"{paths[typed.name]}."
        below = (path.removeprefix(prefix) for path in paths.values() if path.startswith(prefix))
        self.names.used |= taken | {path.partition(".")[0] for path in below}
        self.hidden = hidden_builtins(self.names, taken)
        self.module = BindingContext(
            typed=typed,
            effects=effects,
            names=self.names,
            python=AstBuilder(typed.source),
            own_exports=plan(typed),
            paths=paths,
            error_types=errors,
            names_by_module={typed.name: python_names},
        )

    def source(self, bound: set[Unit], plain: set[str] | None = None) -> ast.Module:
        """Return the AST of the module. `bound` holds the units that need a process.

        To build the async variant, pass the blocking module's exports as `plain`. Names that need
        no async wrapper are re-exported from that module.
        """
        typed, module = self.typed, self.module
        awaits = module.awaits = plain is not None
        make = Definitions(module, bound, self.hidden)
        body: list[ast.stmt | None] = []
        body += (make.struct(s) for s in typed.structs if not awaits or s.definition.python)
        if not awaits:
            for sum_ in typed.sums:
                body += make.sum_type(sum_)
            body += (make.exception(struct.ref.name) for struct in typed.structs)
            body += (make.exception(sum_.definition.name) for sum_ in typed.sums)
        for function in typed.functions:
            unit = (typed.name, function.name, function.arity)
            if function.public and (unit in bound or not awaits):
                body.append(make.function(function))
        body += map(make.actor, typed.actors)
        body += map(make.service, typed.services)
        if typed.name == ENTRY and self.effects.has_lazy_globals and not awaits:
            body.insert(0, self._start())
        definitions = [statement for statement in body if statement is not None]
        self.exported = {name for statement in definitions for name in _defined_names(statement)}
        if make.bound_classes:
            lazy = module.runtime("meshrt.python.imports.name_lookup", "lazy_classes")
            arguments = python_name(typed.name), make.bound_classes
            definitions += ast.parse(f"__getattr__ = {lazy}{arguments!r}").body
            self.exported.update(make.bound_classes)
        shared = sorted((plain or set()) - self.exported)
        if shared:
            listed = ", ".join(f"{name} as {name}" for name in shared)
            definitions[:0] = ast.parse(f"from {module.paths[typed.name]} import {listed}").body
            self.exported |= plain or set()
        if is_test_file(typed.source.path):
            missing = module.runtime("meshrt.python.imports.project_package", "missing_from_test")
            definitions += ast.parse(f"__getattr__ = {missing}").body
        return ast.Module([*self._head(make.left_out), *definitions], [])

    def _start(self) -> ast.stmt:
        """Return the statement that loads the program when the package is imported."""
        load = self.module.runtime("meshrt.python.imports.name_lookup", "load_program")
        modules = [*map(python_name, self.effects.modules)]
        return ast.parse(f"{load}({modules!r})").body[0]

    def _head(self, left_out: dict[str, str]) -> list[ast.stmt]:
        """Return the module's docstring, imports, constants and `__all__`."""
        doc = f"The Mesh module {self.typed.name}."
        if left_out:
            doc += " Not available in Python:\n\n"
            doc += "\n".join(f"{name}: {reason}" for name, reason in left_out.items())
        lines = [repr(doc), "from __future__ import annotations"]
        for (source, name), alias in sorted(self.names.imports.items()):
            renamed = f" as {alias}" if alias != name else ""
            lines.append(f"from {source} import {name}{renamed}")
        for alias, value in self.module.constants.values():
            lines.append(f"{alias} = {ast.unparse(value)}")
        lines.append(f"__all__ = {sorted(self.exported)!r}")
        return ast.parse("\n".join(lines)).body


def _defined_names(statement: ast.stmt) -> Iterator[str]:
    """Yield the name that a top-level statement defines, if any."""
    if isinstance(statement, ast.Assign):
        yield ast.unparse(statement.targets[0])
    elif isinstance(statement, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        yield statement.name


def _parameters(typed: TypedModule) -> Iterator[str]:
    """Yield the Python names of all parameters, struct fields and methods in a module."""
    listed = [clause.clause.params for f in typed.functions for clause in f.clauses]
    listed += [actor.definition.params for actor in typed.actors]
    if typed.workflows:
        yield "id"
    for service in typed.services:
        yield "timeout"
        if service.entity or service.sharding:
            yield from ("key", "id", "after", "limit", "presence")
        # In a stub, the method `list` would hide the type in the rest of its class.
        yield from map(slot_name, typed.interface.services[service.definition.name].clients)
        listed += [clause.clause.params for clause in service.init]
        listed += [handler.definition.params for handler in service.handlers]
    for params in listed:
        yield from (slot_name(p.pattern.name) for p in params if isinstance(p.pattern, tree.PName))
    for struct in typed.structs:
        yield from (slot_name(field.name) for field in struct.definition.fields)
