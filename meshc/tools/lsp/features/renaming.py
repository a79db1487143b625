"""Project-wide renaming of symbols."""

from __future__ import annotations

import re
from typing import Any

from meshc.modules.exports import library_modules
from meshc.modules.naming import stored_name
from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.token_kinds import KEYWORDS
from meshc.tools.ide.symbols import TYPES, Occurrence, Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.tools.lsp.features.navigation import places
from meshc.tools.lsp.projects import View
from meshc.tools.lsp.protocol import ResponseError
from meshc.types.declarations.services import client_name

_UPPER = TYPES | {"module", "variant", "service", "supervisor", "parameter_type"}


def prepare_rename(view: View, offset: int) -> dict[str, Any]:
    """Return the range of the name to rename. Raises ResponseError if it cannot be renamed."""
    name = _name(view, offset)
    text = view.text[slice(*name.span)]
    return {"range": view.positions.range(name.span), "placeholder": text}


def rename(view: View, offset: int, new: str) -> dict[str, Any]:
    """Return the edits that rename the symbol at `offset`, including in tests and imports."""
    name = _name(view, offset)
    symbol = name.symbol
    old = view.text[slice(*name.span)]
    if not re.fullmatch(r"[A-Za-z_]\w*", new):
        raise ResponseError(f"`{new}` is not a valid name")
    if new in KEYWORDS:
        raise ResponseError(f"`{new}` is a reserved word")
    is_handler = symbol.kind == "client" and old[:1].isupper()
    if (symbol.kind in _UPPER or is_handler) != new[:1].isupper():
        letter_case = "an upper-case" if symbol.kind in _UPPER or is_handler else "a lower-case"
        raise ResponseError(f"the new name must begin with {letter_case} letter")
    view.projects.with_tests(view.project)
    occurrences = list(places(view, symbol))
    _check_free(occurrences, symbol, client_name(new) if is_handler else new)
    changes: dict[str, list[dict[str, Any]]] = {}
    for analysis, place in occurrences:
        spelling = analysis.source.text[slice(*place.span)]
        text = new
        if symbol.kind == "client":
            text = _pascal(new) if spelling[:1].isupper() else client_name(new)
        elif spelling != old:
            # Skip other spellings: `self`, or the qualified name of an inline module's member.
            continue
        text = analysis.names.replacement(place, text)
        positions = view.projects.positions(analysis.source)
        changes.setdefault(view.projects.uri_of(analysis.source), []).extend(
            {"range": positions.range(span), "newText": replacement}
            for span, replacement in (*_keep_stored_name(analysis, place), (place.span, text))
        )
    return {"changes": changes}


def _keep_stored_name(analysis: Analysis, place: Occurrence) -> list[tuple[Span, str]]:
    """Return the edit that keeps the stored name of an entity, workflow or step at `place`."""
    node = place.node
    if isinstance(node, tree.FunctionDef) and node.durable is not None:
        text = f'@stored("{stored_name(place.symbol.module, node.name)}")\n'
        return [] if node.stored else [(Span(node.span.start, node.span.start), text)]
    if not isinstance(node, tree.ServiceDef) or not node.is_entity or node.stored is not None:
        return []
    entity = analysis.typed.interface.services[place.symbol.name].entity
    word = analysis.names.words.find("entity", *node.span)
    assert entity is not None and word is not None
    return [(Span(word.end, word.end), f'("{entity.stored_name}")')]


def _name(view: View, offset: int) -> Occurrence:
    name = view.analysis.names.at(offset)
    if name is None:
        raise ResponseError("there is no name to rename here")
    symbol = name.symbol
    if symbol.is_of_library:
        raise ResponseError(
            f"`{symbol.name}` is part of the standard library and cannot be renamed"
        )
    if symbol.kind in ("keyword", "module", "derived", "unknown") and not symbol.is_local:
        raise ResponseError(f"`{symbol.name}` cannot be renamed")
    if symbol.kind == "client":
        service = view.analysis.meanings.modules[symbol.module].services.get(symbol.owner)
        client = service and service.clients.get(symbol.name)
        if service and client and client.handler is None:
            owner = "an entity's" if service.entity else "a service's"
            raise ResponseError(f"{owner} `{symbol.name}` function cannot be renamed")
    if symbol.kind == "function" and symbol.name == "main":
        raise ResponseError("`main` is the entry point and cannot be renamed")
    return name


def _pascal(name: str) -> str:
    if name[:1].isupper():
        return name
    return "".join(part[:1].upper() + part[1:] for part in name.split("_"))


def _check_free(occurrences: list[tuple[Analysis, Occurrence]], symbol: Symbol, new: str) -> None:
    """Raise ResponseError if the new name conflicts with another name at any occurrence."""
    if symbol.kind in ("field", "client", "method"):
        taken = {
            name.symbol.name
            for analysis, _ in occurrences
            for name in analysis.names.occurrences
            if name.symbol.kind == symbol.kind and name.symbol.owner == symbol.owner
        }
        if symbol.kind == "client":
            taken.update(
                occurrences[0][0].meanings.modules[symbol.module].services[symbol.owner].clients
            )
        if new in taken:
            raise ResponseError(
                f"`{new}` is already defined in `{symbol.owner.rpartition('.')[2]}`"
            )
        return
    for analysis in {id(a): a for a, _ in occurrences}.values():
        interface = analysis.typed.interface
        scopes = (interface.functions, interface.actors, interface.services, interface.types)
        is_taken = any(new in names for names in (*scopes, analysis.scope.names))
        is_taken |= symbol.kind == "module" and (
            new in analysis.scope.qualifiers or new in library_modules()
        )
        is_taken |= any(
            name.symbol.name == new and name.symbol.kind in ("global", "variant", "supervisor")
            for name in analysis.names.occurrences
        )
        if is_taken:
            raise ResponseError(f"`{new}` is already defined in {analysis.scope.name}")
    for analysis, place in occurrences:
        if new in analysis.names.local(place.span.start):
            raise ResponseError(f"`{new}` is already defined in that scope")
        if symbol.is_local and any(
            name.symbol.name == new and name.symbol.is_local and _reaches(analysis, name, place)
            for name in analysis.names.occurrences
        ):
            raise ResponseError(f"`{new}` is already defined in that scope")


def _reaches(analysis: Analysis, other: Occurrence, place: Occurrence) -> bool:
    """Return whether the local name at `place` is in scope at `other`."""
    return analysis.names.local(other.span.start).get(place.symbol.name) == place.symbol
