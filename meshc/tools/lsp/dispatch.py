"""Dispatch of LSP requests to their handlers."""

from collections.abc import Callable
from functools import cached_property
from typing import Any

from meshc.source import Span
from meshc.tools.lsp.actions import actions
from meshc.tools.lsp.features.code_lens import lenses
from meshc.tools.lsp.features.completion import completion
from meshc.tools.lsp.features.formatting import formatting_edits
from meshc.tools.lsp.features.hover import hover
from meshc.tools.lsp.features.inlay_hints import inlay_hints
from meshc.tools.lsp.features.navigation import (
    definition,
    highlights,
    references,
    type_definition,
    workspace_symbols,
)
from meshc.tools.lsp.features.on_type_formatting import reindent_edits
from meshc.tools.lsp.features.outline import document_symbols, folding_ranges
from meshc.tools.lsp.features.renaming import prepare_rename, rename
from meshc.tools.lsp.features.semantic_tokens import semantic_tokens
from meshc.tools.lsp.features.signature_help import signature_help
from meshc.tools.lsp.projects import Projects, View
from meshc.tools.lsp.protocol import INVALID_PARAMS, UNKNOWN_METHOD, ResponseError, nested


class Request:
    """The parameters of a request, with access to the document that it refers to."""

    def __init__(self, projects: Projects, params: Any) -> None:
        self.params: dict[str, Any] = params if isinstance(params, dict) else {}
        self.projects = projects

    def get(self, *path: str, of: type = dict) -> Any:
        """Return a nested parameter. Raises ResponseError if it is missing or not of type `of`."""
        parameter = nested(self.params, *path)
        if not isinstance(parameter, of):
            raise ResponseError(f"`{'.'.join(path)}` is missing", INVALID_PARAMS)
        return parameter

    @cached_property
    def file(self) -> View:
        """The view of the document's own module."""
        return self.projects.view(self.get("textDocument", "uri", of=str))

    @property
    def view(self) -> View:
        """The view of the module at the request's position."""
        return self.file.at(self.offset)

    @property
    def offset(self) -> int:
        self.get("position", "line", of=int)
        self.get("position", "character", of=int)
        return self.file.positions.offset(self.params["position"])

    @property
    def span(self) -> Span:
        for end in ("start", "end"):
            self.get("range", end, "line", of=int)
            self.get("range", end, "character", of=int)
        return self.file.positions.span(self.params["range"])


def _references(request: Request) -> Any:
    context = request.params.get("context")
    declared = not isinstance(context, dict) or context.get("includeDeclaration", True)
    return references(request.view, request.offset, with_definition=bool(declared))


def _symbols(request: Request) -> Any:
    query = request.get("query", of=str)
    symbols = []
    for project in request.projects.all():
        symbols += workspace_symbols(request.projects, project, query)
    return symbols


_HANDLERS: dict[str, Callable[[Request], Any]] = {
    "textDocument/completion": lambda r: completion(r.view, r.offset),
    "textDocument/hover": lambda r: hover(r.view, r.offset),
    "textDocument/definition": lambda r: definition(r.view, r.offset),
    "textDocument/typeDefinition": lambda r: type_definition(r.view, r.offset),
    "textDocument/references": _references,
    "textDocument/documentHighlight": lambda r: highlights(r.file, r.offset),
    "textDocument/prepareRename": lambda r: prepare_rename(r.view, r.offset),
    "textDocument/rename": lambda r: rename(r.view, r.offset, r.get("newName", of=str)),
    "textDocument/signatureHelp": lambda r: signature_help(r.view, r.offset),
    "textDocument/documentSymbol": lambda r: document_symbols(r.file),
    "textDocument/foldingRange": lambda r: folding_ranges(r.file),
    "textDocument/semanticTokens/full": lambda r: semantic_tokens(r.file),
    "textDocument/inlayHint": lambda r: [
        hint for view in r.file.modules() for hint in inlay_hints(view, r.span)
    ],
    "textDocument/codeLens": lambda r: [lens for view in r.file.modules() for lens in lenses(view)],
    "textDocument/codeAction": lambda r: actions(r.file.at(r.span.start), r.span, r.get("context")),
    "textDocument/formatting": lambda r: formatting_edits(r.file),
    "textDocument/onTypeFormatting": lambda r: reindent_edits(r.view, r.offset),
    "workspace/symbol": _symbols,
}


def dispatch_request(projects: Projects, method: str, params: Any) -> Any:
    """Handle a request and return its result. Raises ResponseError."""
    handler = _HANDLERS.get(method)
    if handler is None:
        raise ResponseError(f"unknown method {method}", UNKNOWN_METHOD)
    return handler(Request(projects, params))
