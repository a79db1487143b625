"""Extraction of a module's documented definitions, with their headers and doc comments."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from meshc.syntax import tree
from meshc.tools.ide.decorators import (
    decorator_of,
    durable_function,
    service_decorators,
    stored_prefix,
)
from meshc.tools.ide.entity_views import view_lines
from meshc.types.terms.print import show, show_header
from meshc.types.typed import Function, TypedModule

_TYPES = (tree.StructDef, tree.SumDef, tree.AliasDef, tree.InterfaceDef)


class DocItem(NamedTuple):
    """A documented definition. `header` is Mesh source, and `doc` is its doc comment or ""."""

    name: str
    header: str
    doc: str


def documented_items(module: TypedModule) -> Iterator[DocItem]:
    """Yield the definitions that are public or have a `##` comment, in source order."""
    functions = {clause: f for f in module.functions for clause in f.clauses[:1]}
    text = module.source.text
    for item in module.tree.items:
        if isinstance(item, tree.FunctionDef):
            function = functions.get(item)
            if function is not None and (item.public or item.doc):
                durable = durable_function(module, function.name, function.arity)
                decorator = "" if durable is None else f"{decorator_of(durable)}\n"
                yield DocItem(item.name, decorator + _header(function), item.doc or "")
        elif isinstance(item, _TYPES) and (item.public or item.doc):
            source_text = text[item.span.start : item.span.end]
            yield DocItem(item.name, source_text, item.doc or "")
        elif isinstance(item, (tree.ActorDef, tree.ServiceDef, tree.SupervisorDef)):
            parts = item.handlers if isinstance(item, tree.ServiceDef) else ()
            lines = [_first_line(text, item)]
            for part in parts:
                lines += (f"  ## {line}".rstrip() for line in (part.doc or "").splitlines())
                lines.append(f"  {stored_prefix(part.stored)}{_first_line(text, part)}")
            info = module.interface.services.get(item.name)
            if info is not None and info.definition is item:
                header = text[item.name_span.start : item.span.end].partition("\n")[0]
                lines[0] = f"{service_decorators(info)}service {header.partition(' do')[0]}"
                if (keyed := info.entity or info.sharding) and keyed.key and not info.is_keyless:
                    lines.insert(1, f"  fn init(key :: {show(keyed.key)})")
                lines += [f"  {line}" for line in (view_lines(info.entity) if info.entity else ())]
            yield DocItem(item.name, "\n".join(lines), item.doc or "")


def _first_line(text: str, item: tree.Node) -> str:
    """Return the first line of a definition, without the `do` that opens its body."""
    line = text[item.span.start : item.span.end].partition("\n")[0]
    return re.sub(r" do( \|.*)?$", "", line.rstrip())


def _header(function: Function) -> str:
    """Return a function's header with all parameter and result types, including inferred ones."""
    clauses = [definition.clause.params for definition in function.clauses]
    names = [
        next((p.pattern.name for p in params if isinstance(p.pattern, tree.PName)), f"arg{at}")
        for at, params in enumerate(zip(*clauses, strict=True), 1)
    ]
    return f"fn {function.name}{show_header(names, function.scheme)}"
