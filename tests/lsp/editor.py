"""LSP test client, built on pygls, which validates every message against lsprotocol's types."""

import asyncio
import sys
from collections.abc import Coroutine
from pathlib import Path
from queue import SimpleQueue
from threading import Thread
from typing import Any

from lsprotocol import types as lsp
from pygls.lsp.client import LanguageClient

TIMEOUT_SECONDS = 60
"""Seconds to wait for a response or a notification."""


class Editor:
    """An LSP client with its own server process. `¦` in source text marks the cursor position."""

    def __init__(self, root: Path, encodings: list[str] | None = None) -> None:
        self.root = self.top = root
        self.client = LanguageClient("tests", "1")
        self.published: SimpleQueue[lsp.PublishDiagnosticsParams] = SimpleQueue()
        self.logged: list[str] = []
        self.versions: dict[str, int] = {}
        self.loop = asyncio.new_event_loop()
        self.thread = Thread(target=self.loop.run_forever, daemon=True)
        self.thread.start()
        self.client.feature(lsp.TEXT_DOCUMENT_PUBLISH_DIAGNOSTICS)(
            lambda found: self.published.put(found)
        )
        self.client.feature(lsp.WINDOW_LOG_MESSAGE)(lambda entry: self.logged.append(entry.message))
        self.wait(self.client.start_io(sys.executable, "-m", "meshc", "lsp"))
        capabilities = lsp.ClientCapabilities(
            general=lsp.GeneralClientCapabilities(
                position_encodings=[lsp.PositionEncodingKind(e) for e in encodings or ["utf-16"]]
            )
        )
        self.server = self.wait(
            self.client.initialize_async(
                lsp.InitializeParams(capabilities=capabilities, root_uri=root.as_uri())
            )
        )
        self.client.initialized(lsp.InitializedParams())

    def wait(self, coroutine: Coroutine[Any, Any, Any]) -> Any:
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result(TIMEOUT_SECONDS)

    def close(self) -> int:
        """Send `shutdown` and `exit`, and return the server's exit status."""
        self.wait(self.client.shutdown_async(None))
        self.client.exit(None)
        server = self.client._server
        status: int = self.wait(server.wait())
        self.wait(self.client.stop())
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()
        return status

    # ------------------------------------------------------------ documents

    def uri(self, name: str) -> str:
        return (self.root / name).as_uri()

    def open(self, text: str, name: str = "main.mpl", *, save: bool = True) -> lsp.Position:
        """Open a document, and return the position of its `¦` marker."""
        text, position = marked(text)
        if save:
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        uri = self.uri(name)
        self.versions[uri] = 1
        document = lsp.TextDocumentItem(uri=uri, language_id="mesh", version=1, text=text)
        self.client.text_document_did_open(lsp.DidOpenTextDocumentParams(text_document=document))
        return position

    def change(self, text: str, name: str = "main.mpl") -> lsp.Position:
        """Replace the text of an open document, and return the position of its `¦` marker."""
        text, position = marked(text)
        self.edit([lsp.TextDocumentContentChangeWholeDocument(text=text)], name)
        return position

    def edit(self, changes: list[Any], name: str = "main.mpl") -> None:
        uri = self.uri(name)
        self.versions[uri] += 1
        document = lsp.VersionedTextDocumentIdentifier(uri=uri, version=self.versions[uri])
        self.client.text_document_did_change(
            lsp.DidChangeTextDocumentParams(text_document=document, content_changes=changes)
        )

    def diagnostics(self, name: str = "main.mpl") -> list[lsp.Diagnostic]:
        """Wait for the diagnostics of the latest version of a document, and return them."""
        uri = self.uri(name)
        while True:
            found = self.published.get(timeout=TIMEOUT_SECONDS)
            if found.uri == uri and found.version == self.versions[uri]:
                return list(found.diagnostics)

    # ------------------------------------------------------------ requests

    def request(self, method: str, params: Any) -> Any:
        """Send a request and return its result. `method` names a method of the pygls client."""
        return self.wait(getattr(self.client, f"{method}_async")(params))

    def request_at(self, kind: str, method: str, position: lsp.Position, **fields: Any) -> Any:
        """Send a request for a position. `kind` names its parameter class, without `Params`."""
        document = lsp.TextDocumentIdentifier(uri=self.uri(fields.pop("name", "main.mpl")))
        params = getattr(lsp, f"{kind}Params")(text_document=document, position=position, **fields)
        return self.request(method, params)

    def request_document(self, kind: str, method: str, **fields: Any) -> Any:
        """Send a request for a whole document."""
        document = lsp.TextDocumentIdentifier(uri=self.uri(fields.pop("name", "main.mpl")))
        return self.request(method, getattr(lsp, f"{kind}Params")(text_document=document, **fields))


def marked(text: str) -> tuple[str, lsp.Position]:
    """Return the text without its `¦` marker, and the marker's position in UTF-16 units."""
    before, _, after = text.partition("¦")
    line = before.count("\n")
    column = before.rpartition("\n")[2]
    character = len(column.encode("utf-16-le")) // 2
    return before + after, lsp.Position(line=line, character=character)


def applied(text: str, edits: list[lsp.TextEdit]) -> str:
    """Return the text with the LSP edits applied."""
    lines = [*text.splitlines(keepends=True), ""]
    starts = [0]
    for line in lines:
        starts.append(starts[-1] + len(line))

    def offset(position: lsp.Position) -> int:
        line = lines[position.line] if position.line < len(lines) else ""
        units = 0
        for at, letter in enumerate(line):
            if units >= position.character:
                return starts[position.line] + at
            units += 2 if ord(letter) > 0xFFFF else 1
        return starts[min(position.line, len(lines))] + len(line)

    spans = [(offset(e.range.start), offset(e.range.end), e.new_text) for e in edits]
    for start, end, new in sorted(spans, reverse=True):
        text = text[:start] + new + text[end:]
    return text
