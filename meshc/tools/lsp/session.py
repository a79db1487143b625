"""The loop of the language server.

All that has come is looked at together: changes are applied in their order, cancelled requests are
dropped before they begin, the others are answered for the newest text, and diagnostics are sent
when nothing else waits. So the server never works off a queue of what nobody wants to know any
more.
"""

from __future__ import annotations

import gc
import json
import sys
import traceback
from typing import TYPE_CHECKING, Any

from meshc.tools.lsp.protocol import (
    CANCELLED,
    INTERNAL_ERROR,
    INVALID_PARAMS,
    INVALID_REQUEST,
    NOT_INITIALISED,
    ResponseError,
    capabilities,
    watching,
)
from meshc.tools.lsp.transport import Message, Transport

if TYPE_CHECKING:
    from meshc.tools.lsp.projects import Document, Projects

_EDITS_BETWEEN_COLLECTIONS = 100
_LOG = 4


def serve(reading: int, writing: int) -> int:
    """Answer an editor until it leaves; gives the exit status."""
    return _Session(Transport(reading, writing)).run()


class _Session:
    """`backlog` are the messages that have come and are not dealt with; `dirty` says whether texts
    have changed since the last diagnostics."""

    def __init__(self, transport: Transport) -> None:
        self.transport = transport
        self.backlog: list[Message | None] = []
        self.cancelled: set[Any] = set()
        self.is_ready = False
        self.watches = False
        self.known: Projects | None = None
        self.encoding = "utf-16"
        self.is_shut_down = False
        self.dirty = False
        self.edits = 0
        self.sent: dict[str, str] = {}

    def run(self) -> int:
        """The status: 0 after `shutdown`, else 1."""
        while True:
            if not self.backlog:
                if not self.transport.has_more():
                    self.rest()
                self.take(self.transport.receive())
                continue
            message = self.backlog.pop(0)
            if message is None or message.get("method") == "exit":
                return 0 if self.is_shut_down else 1
            self.handle(message)
            self.take(self.transport.waiting())

    def take(self, messages: list[Message | None]) -> None:
        """Apply the changes among new messages at once, and note what is cancelled."""
        for message in messages:
            method = message.get("method", "") if message is not None else ""
            if message is not None and method == "$/cancelRequest":
                params = message.get("params")
                self.cancelled.add(params.get("id") if isinstance(params, dict) else None)
            elif message is not None and self.is_ready and method in _CHANGES:
                self.guarded(message)
            else:
                self.backlog.append(message)

    def rest(self) -> None:
        """What is done when nothing waits."""
        if self.dirty:
            self.publish()
        if self.edits >= _EDITS_BETWEEN_COLLECTIONS:
            self.edits = 0
            gc.collect()

    # ------------------------------------------------------------ messages

    def handle(self, message: Message) -> None:
        method = message.get("method")
        if "id" not in message:
            self.guarded(message)
            return
        if not isinstance(method, str):
            # An answer: the server asks nothing.
            return
        number = message["id"]
        try:
            if number in self.cancelled:
                self.cancelled.discard(number)
                raise ResponseError("cancelled", CANCELLED)
            self.transport.send(
                {"id": number, "result": self.answer(method, message.get("params"))}
            )
        except ResponseError as refused:
            error = {"code": refused.code, "message": str(refused)}
            self.transport.send({"id": number, "error": error})
        except Exception as failure:
            traceback.print_exc(file=sys.stderr)
            error = {"code": INTERNAL_ERROR, "message": f"{type(failure).__name__}: {failure}"}
            self.transport.send({"id": number, "error": error})

    def guarded(self, message: Message) -> None:
        """Deal with a notification. Nobody gets an answer, so failures are logged."""
        try:
            self.notice(str(message.get("method")), message.get("params"))
        except ResponseError as refused:
            sys.stderr.write(f"{message.get('method')}: {refused}\n")
        except Exception:
            traceback.print_exc(file=sys.stderr)

    def answer(self, method: str, params: Any) -> Any:
        if method == "initialize":
            return self.initialise(params)
        if not self.is_ready:
            raise ResponseError("the server has not been initialised", NOT_INITIALISED)
        if self.is_shut_down:
            raise ResponseError("the server has been shut down", INVALID_REQUEST)
        if method == "shutdown":
            self.is_shut_down = True
            return None
        from meshc.tools.lsp.dispatch import answer

        return answer(self.projects, method, params)

    def initialise(self, params: Any) -> Any:
        """The answer is made of constants; the compiler is loaded behind it."""
        can = _part(params, "capabilities") if isinstance(params, dict) and params else {}
        if "utf-8" in (_inside(can, "general", "positionEncodings") or ()):
            self.encoding = "utf-8"
        self.watches = bool(
            _inside(can, "workspace", "didChangeWatchedFiles", "dynamicRegistration")
        )
        result = capabilities(self.encoding)
        self.is_ready = True
        return result

    @property
    def projects(self) -> Projects:
        """What is known of the editor's projects. The first use loads the compiler and the library,
        which live as long as the server."""
        if self.known is not None:
            return self.known
        from meshc.modules.exports import library_modules
        from meshc.tools.lsp import dispatch
        from meshc.tools.lsp.projects import Projects

        assert dispatch
        library_modules()
        self.known = Projects(self.encoding)
        gc.collect()
        gc.freeze()
        gc.disable()
        return self.known

    def notice(self, method: str, params: Any) -> None:
        if not self.is_ready:
            return
        projects = self.projects
        if method == "initialized":
            log = {"type": _LOG - 1, "message": "the Mesh language server is initialised"}
            self.transport.send({"method": "window/logMessage", "params": log})
            if self.watches:
                self.transport.send(watching())
        elif method == "textDocument/didOpen":
            document = _part(params, "textDocument")
            projects.opened(document["uri"], document.get("version"), document["text"])
            self.sent.pop(document["uri"], None)
        elif method == "textDocument/didChange":
            document = _part(params, "textDocument")
            self.change(document["uri"], document.get("version"), params["contentChanges"])
        elif method == "textDocument/didClose":
            uri = _part(params, "textDocument")["uri"]
            projects.closed(uri)
            self.sent.pop(uri, None)
            self.transport.send(
                {
                    "method": "textDocument/publishDiagnostics",
                    "params": {"uri": uri, "diagnostics": []},
                }
            )
        elif method == "workspace/didChangeWatchedFiles":
            projects.reload()
        elif method == "workspace/didChangeConfiguration":
            settings = _inside(params, "settings", "mesh")
            projects.look_at(_inside(settings, "node"), _inside(settings, "cookieFile"))
            return
        else:
            return
        self.dirty = True

    def change(self, uri: str, version: int | None, changes: list[dict[str, Any]]) -> None:
        """Apply changes one after the other."""
        from meshc.tools.lsp.positions import Positions
        from meshc.tools.lsp.projects import path_of

        document = self.projects.open.get(path_of(uri))
        if document is None:
            raise ResponseError(f"{uri} is not open", INVALID_PARAMS)
        text = document.text
        for change in changes:
            if change.get("range") is None:
                text = change["text"]
            else:
                start, end = Positions(text, self.encoding).span(change["range"])
                text = text[:start] + change["text"] + text[end:]
        self.projects.changed(uri, version, text)
        self.edits += 1

    # ------------------------------------------------------------ diagnostics

    def publish(self) -> None:
        """Send the diagnostics of all open files whose text, or diagnostics, are new. Newer
        messages come first, and the text that was changed last: it is the one that somebody looks
        at."""
        documents = sorted(self.projects.open.values(), key=lambda d: -d.changed)
        for document in documents[:1]:
            self.publish_one(document)
        for document in documents:
            if not self.checked(document) or self.transport.has_more():
                return
            self.publish_one(document)
            if self.transport.has_more():
                return
        self.dirty = False

    def checked(self, document: Document) -> bool:
        """Check the project of a file, unless there is something newer to do."""
        workspace = self.projects.project(document.path).workspace
        try:
            while workspace.advance():
                if self.transport.has_more():
                    return False
        except Exception:
            # What is known of it is shown all the same.
            traceback.print_exc(file=sys.stderr)
        return True

    def publish_one(self, document: Document) -> None:
        """Send what is known of a file, unless the editor has it."""
        from meshc.tools.lsp.features.diagnostics import published

        try:
            found = published(self.projects.view(document.uri))
        except ResponseError as refused:
            sys.stderr.write(f"{document.uri}: {refused}\n")
            return
        except Exception:
            traceback.print_exc(file=sys.stderr)
            return
        params: dict[str, Any] = {"uri": document.uri, "diagnostics": found}
        if document.version is not None:
            params["version"] = document.version
        text = json.dumps(params)
        if self.sent.get(document.uri) != text:
            self.sent[document.uri] = text
            self.transport.send({"method": "textDocument/publishDiagnostics", "params": params})


_CHANGES = frozenset(f"textDocument/{name}" for name in ("didOpen", "didChange", "didClose"))


def _inside(value: Any, *path: str) -> Any:
    """A part of a value that may lack it."""
    for name in path:
        value = value.get(name) if isinstance(value, dict) else None
    return value


def _part(params: Any, name: str) -> dict[str, Any]:
    found = params.get(name) if isinstance(params, dict) else None
    if not isinstance(found, dict):
        raise ResponseError(f"`{name}` is missing", INVALID_PARAMS)
    return found
