"""Server capabilities and LSP error codes."""

from typing import Any

from meshc import __version__

NOT_INITIALIZED = -32002
INVALID_REQUEST = -32600
UNKNOWN_METHOD = -32601
INVALID_PARAMS = -32602
INTERNAL_ERROR = -32603
CANCELLED = -32800
CONTENT_MODIFIED = -32801
REFUSED = -32803

TOKEN_TYPES = (
    *("function", "parameter", "variable", "property", "enumMember", "struct", "type"),
    *("namespace", "method", "class"),
)


class ResponseError(Exception):
    """An exception that the server sends to the client as an error response."""

    def __init__(self, message: str, code: int = REFUSED) -> None:
        super().__init__(message)
        self.code = code


def nested(value: Any, *path: str) -> Any:
    """Return the value at `path` in nested dicts, or None if it is missing."""
    for name in path:
        value = value.get(name) if isinstance(value, dict) else None
    return value


def capabilities(encoding: str) -> dict[str, Any]:
    """Return the response to `initialize`. `encoding` is the negotiated position encoding."""
    return {
        "capabilities": {
            "positionEncoding": encoding,
            "textDocumentSync": {"openClose": True, "change": 2, "save": False},
            "completionProvider": {"triggerCharacters": [".", "@"]},
            "hoverProvider": True,
            "definitionProvider": True,
            "typeDefinitionProvider": True,
            "referencesProvider": True,
            "documentHighlightProvider": True,
            "renameProvider": {"prepareProvider": True},
            "signatureHelpProvider": {"triggerCharacters": ["(", ","]},
            "documentSymbolProvider": True,
            "workspaceSymbolProvider": True,
            "documentFormattingProvider": True,
            "documentOnTypeFormattingProvider": {
                "firstTriggerCharacter": "d",
                "moreTriggerCharacter": ["e"],
            },
            "foldingRangeProvider": True,
            "inlayHintProvider": True,
            "codeLensProvider": {"resolveProvider": False},
            "codeActionProvider": {
                "codeActionKinds": [
                    "quickfix",
                    "refactor.extract",
                    "refactor.inline",
                    "refactor.rewrite",
                    "source.organizeImports",
                ]
            },
            "semanticTokensProvider": {
                "legend": {"tokenTypes": list(TOKEN_TYPES), "tokenModifiers": []},
                "full": True,
            },
        },
        "serverInfo": {"name": "meshc", "version": __version__},
    }


def watching() -> dict[str, Any]:
    """Return the request that registers file watchers with the client."""
    globs = [{"globPattern": pattern} for pattern in ("**/*.mpl", "**/mesh.toml", "**/mesh.lock")]
    registration = {
        "id": "files",
        "method": "workspace/didChangeWatchedFiles",
        "registerOptions": {"watchers": globs},
    }
    return {
        "id": "watch",
        "method": "client/registerCapability",
        "params": {"registrations": [registration]},
    }
