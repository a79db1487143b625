"""Project-wide renaming of symbols."""

import re
from typing import Any

from meshc.discovery import pascal_case
from meshc.modules.exports import library_modules
from meshc.syntax.token_kinds import KEYWORDS
from meshc.tools.ide.stored_names import keep_stored_name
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
    if new in KEYWORDS and symbol.kind != "client":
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
            handler = new if is_handler else pascal_case(new)
            text = handler if spelling[:1].isupper() else client_name(new)
        elif spelling != old:
            # Skip other spellings, such as `self`.
            continue
        text = analysis.names.replacement(place, text)
        positions = view.projects.positions(analysis.source)
        edits = [(place.span, text)]
        for span, decorator in keep_stored_name(view.project.workspace, analysis, place, text):
            # Some editors reorder an insertion and a replacement that start at one position.
            if span.start == place.span.start:
                edits[0] = place.span, decorator + text
            else:
                edits.insert(0, (span, decorator))
        changes.setdefault(view.projects.uri_of(analysis.source), []).extend(
            positions.edit(*edit) for edit in edits
        )
    return {"changes": changes}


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
