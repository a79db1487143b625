"""What a module has for its readers: definitions with their headers and comments."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from meshc.syntax import tree
from meshc.types.terms.print import show_header
from meshc.types.typed import Function, TypedModule

_TYPES = (tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef)


class DocItem(NamedTuple):
    """A definition: `header` is Mesh, `doc` the text of the comment, empty without one."""

    name: str
    header: str
    doc: str


def documented(module: TypedModule) -> Iterator[DocItem]:
    """What is public in a module or has a `##` comment, in the order of the file."""
    functions = {clause: f for f in module.functions for clause in f.clauses[:1]}
    text = module.source.text
    for item in module.tree.items:
        if isinstance(item, tree.FunctionDef):
            function = functions.get(item)
            if function is not None and (item.public or item.doc):
                yield DocItem(item.name, _header(function), item.doc or "")
        elif isinstance(item, _TYPES) and (item.public or item.doc):
            written = text[item.span.start : item.span.end]
            yield DocItem(item.name, written, item.doc or "")
        elif isinstance(item, (tree.ActorDef, tree.ServiceDef, tree.SupervisorDef)):
            parts = item.handlers if isinstance(item, tree.ServiceDef) else ()
            lines = [_first_line(text, item), *(f"  {_first_line(text, part)}" for part in parts)]
            yield DocItem(item.name, "\n".join(lines), item.doc or "")


def _first_line(text: str, item: tree.Node) -> str:
    """The first line of a definition, without what begins its body."""
    line = text[item.span.start : item.span.end].partition("\n")[0]
    return re.sub(r" do( \|.*)?$", "", line.rstrip())


def _header(function: Function) -> str:
    """The function with the types of its parameters and its result, written or not."""
    clauses = [definition.clause.params for definition in function.clauses]
    names = [
        next((p.pattern.name for p in params if isinstance(p.pattern, tree.PName)), f"arg{at}")
        for at, params in enumerate(zip(*clauses, strict=True), 1)
    ]
    return f"fn {function.name}{show_header(names, function.scheme)}"
