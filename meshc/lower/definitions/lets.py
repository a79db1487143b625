"""Lowering of top-level `let`s.

A module normally has one function, `__mesh_init__`, that assigns them all. In a build with lazy
globals (`meshrt.process.lazy_globals`), each name is a function that returns the value:

    def __mesh_let_0__():
        return (env_require('KEY'),)
    lazy_let = LazyLet(__mesh_let_0__, 'key')
    key = lazy_let.reader(0)
"""

import ast

from meshc.effects.facts import let_unit
from meshc.lower.core import DISCARD, Lowerer, ModuleContext, Statements
from meshc.lower.expressions.blocks import let
from meshc.lower.pyast.global_names import bound_names


def top_level_lets(module: ModuleContext) -> Statements:
    """Return the statements that define the module's top-level `let`s, without evaluating them."""
    if not module.typed.globals:
        return []
    return _lazy_lets(module) if module.effects.has_lazy_globals else _initializer(module)


def _lazy_lets(module: ModuleContext) -> Statements:
    typed, py, effects = module.typed, module.python, module.effects
    lazy_class = module.runtime("meshrt.process.lazy_globals", "LazyLet")
    variable = module.names.claim("lazy_let")
    out: Statements = []
    for number, node in enumerate(typed.globals):
        before = py.at(node.span)
        f = Lowerer(module)
        body: Statements = []
        let(f, node, DISCARD, body)
        names = bound_names(node.pattern, typed.refs)
        body.append(py.return_(py.tuple_([f.env[name].value for name in names])))
        initializer = f"__mesh_let_{number}__"
        out.append(py.function(initializer, py.arguments([]), body))
        # Only a process evaluates a `let` without names, because no code reads it.
        unit = let_unit(typed.name, names[0] if names else "_")
        arguments = [
            py.name(initializer),
            py.constant(f"({', '.join(names)})" if len(names) > 1 else "".join(names) or "_"),
            py.constant(unit in effects.needing_process),
            py.constant(unit in effects.using_processes),
        ]
        out.append(py.assign(variable, py.call(lazy_class, arguments)))
        for index, name in enumerate(names):
            reader = py.method(py.name(variable), "reader", [py.constant(index)])
            out.append(py.assign(module.own_exports.names["let", name], reader))
        py.back(before)
    return out


def _initializer(module: ModuleContext) -> Statements:
    """Return `__mesh_init__`, which evaluates top-level `let`s after imports, before `main`."""
    typed, py = module.typed, module.python
    f = Lowerer(module)
    out: Statements = []
    names: list[str] = []
    renamed: dict[str, ast.expr] = {}
    selected = module.effects.replayed_lets
    for node in typed.globals:
        if selected is not None and node not in selected:
            continue
        before = py.at(node.span)
        let(f, node, DISCARD, out)
        for name in bound_names(node.pattern, typed.refs):
            python_name = module.own_exports.names[("let", name)]
            names.append(python_name)
            if python_name != name:
                renamed[python_name] = py.constant(name)
            out.append(py.assign(python_name, f.env[name].value))
        py.back(before)
    body: Statements = [*([py.global_(sorted(set(names)))] if names else []), *out]
    statements: Statements = [py.function("__mesh_init__", py.arguments([]), body)]
    if renamed:
        # The panic for reading a `let` before its initialization needs the Mesh name.
        statements.append(py.assign("__mesh_lets__", py.dict_(renamed)))
    return statements
