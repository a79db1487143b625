"""The main loop of the language server.

The server applies all document changes that have arrived, and then handles a request against the
newest text. It does not start an obsolete request (see `backlog`), and abandons a running one at
the next module. It publishes diagnostics only when idle.
"""

import gc
import json
import sys
import traceback
from functools import cached_property
from typing import Any

from meshc.tools.lsp.backlog import Backlog
from meshc.tools.lsp.protocol import (
    INTERNAL_ERROR,
    INVALID_PARAMS,
    INVALID_REQUEST,
    NOT_INITIALIZED,
    ResponseError,
    capabilities,
    nested,
    watching,
)
from meshc.tools.lsp.transport import Message, Transport
lazy from meshc.tools.lsp import dispatch
lazy from meshc.tools.lsp.dispatch import dispatch_request
lazy from meshc.tools.lsp.features.diagnostics import lsp_diagnostics
lazy from meshc.tools.lsp.positions import Positions
lazy from meshc.tools.lsp.projects import Document, Projects, path_of
lazy from meshrt.std import load as load_library

_EDITS_BETWEEN_COLLECTIONS = 100
_LOG = 4


def serve(reading: int, writing: int) -> int:
    """Run the server on two file descriptors until the client exits, and return the exit status."""
    return _Session(Transport(reading, writing)).run()


class _Session:
    """The state of one client connection.

    Attributes:
        backlog: Messages that have been received but not handled yet.
        is_answering: Whether the handler of a request is running.
        answered: The method, parameters and result of the last request, until the next
            notification or idle time.
        dirty: Whether documents have changed since diagnostics were last published.
    """

    def __init__(self, transport: Transport) -> None:
        self.transport = transport
        self.backlog = Backlog()
        self.is_answering = False
        self.answered: tuple[str, object, object] | None = None
        self.is_ready = False
        self.watches = False
        self.encoding = "utf-16"
        self.is_shut_down = False
        self.dirty = False
        self.edits = 0
        self.sent: dict[str, str] = {}

    def run(self) -> int:
        """Run the main loop. Return 0 if the client sent `shutdown` before exiting, otherwise 1."""
        while True:
            self.backlog.add(self.transport.waiting())
            if not self.backlog:
                self.answered = None
                self.on_idle()
                self.backlog.add(self.transport.receive())
                continue
            message = self.backlog.pop(changes_first=self.is_ready)
            if message.get("method") == "exit":
                return 0 if self.is_shut_down else 1
            self.handle(message)

    def checkpoint(self) -> None:
        """Raise ResponseError if the running request has become obsolete."""
        if self.is_answering:
            self.backlog.add(self.transport.waiting())
            self.backlog.raise_if_obsolete()

    def on_idle(self) -> None:
        """Do idle-time work: publish diagnostics and collect garbage."""
        if self.dirty:
            self.publish()
        if self.edits >= _EDITS_BETWEEN_COLLECTIONS:
            self.edits = 0
            gc.collect()

    # ------------------------------------------------------------ messages

    def handle(self, message: Message) -> None:
        method = message.get("method")
        if "id" not in message:
            self.handle_notification(message)
            return
        if not isinstance(method, str):
            # This is a response from the client, which the server does not need.
            return
        number = message["id"]
        try:
            self.backlog.raise_if_obsolete()
            self.transport.send(
                {"id": number, "result": self.handle_request(method, message.get("params"))}
            )
        except ResponseError as rejected:
            error = {"code": rejected.code, "message": str(rejected)}
            self.transport.send({"id": number, "error": error})
        except Exception as failure:
            traceback.print_exc(file=sys.stderr)
            error = {"code": INTERNAL_ERROR, "message": f"{type(failure).__name__}: {failure}"}
            self.transport.send({"id": number, "error": error})

    def handle_notification(self, message: Message) -> None:
        """Handle a notification. Errors are logged, because notifications have no response."""
        self.answered = None
        try:
            self.notice(str(message.get("method")), message.get("params"))
        except ResponseError as rejected:
            sys.stderr.write(f"{message.get('method')}: {rejected}\n")
        except Exception:
            traceback.print_exc(file=sys.stderr)

    def handle_request(self, method: str, params: Any) -> Any:
        if method == "initialize":
            return self.initialize(params)
        if not self.is_ready:
            raise ResponseError("the server has not been initialized", NOT_INITIALIZED)
        if self.is_shut_down:
            raise ResponseError("the server has been shut down", INVALID_REQUEST)
        if method == "shutdown":
            self.is_shut_down = True
            return None
        if self.answered is None or self.answered[:2] != (method, params):
            self.is_answering = True
            try:
                self.answered = method, params, dispatch_request(self.projects, method, params)
            finally:
                self.is_answering = False
        return self.answered[2]

    def initialize(self, params: Any) -> Any:
        """Handle `initialize` without importing the compiler, so that the response is fast."""
        can = _part(params, "capabilities") if isinstance(params, dict) and params else {}
        if "utf-8" in (nested(can, "general", "positionEncodings") or ()):
            self.encoding = "utf-8"
        self.watches = bool(
            nested(can, "workspace", "didChangeWatchedFiles", "dynamicRegistration")
        )
        result = capabilities(self.encoding)
        self.is_ready = True
        return result

    @cached_property
    def projects(self) -> Projects:
        """The editor's projects.

        The first access imports the compiler and the standard library. They stay alive until exit,
        so they are excluded from garbage collection.
        """
        assert dispatch
        load_library()
        projects = Projects(self.encoding, self.checkpoint)
        gc.collect()
        gc.freeze()
        gc.disable()
        return projects

    def notice(self, method: str, params: Any) -> None:
        if not self.is_ready:
            return
        projects = self.projects
        if method == "initialized":
            log = {"type": _LOG - 1, "message": "the Mesh language server is initialized"}
            self.transport.send({"method": "window/logMessage", "params": log})
            if self.watches:
                self.transport.send(watching())
        elif method == "textDocument/didOpen":
            document = _part(params, "textDocument")
            projects.open_document(document["uri"], document.get("version"), document["text"])
            self.sent.pop(document["uri"], None)
        elif method == "textDocument/didChange":
            document = _part(params, "textDocument")
            self.change(document["uri"], document.get("version"), params["contentChanges"])
        elif method == "textDocument/didClose":
            uri = _part(params, "textDocument")["uri"]
            projects.close_document(uri)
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
            settings = nested(params, "settings", "mesh")
            projects.configure_node(nested(settings, "node"), nested(settings, "cookieFile"))
            return
        else:
            return
        self.dirty = True

    def change(self, uri: str, version: int | None, changes: list[dict[str, Any]]) -> None:
        """Apply a document's content changes in order."""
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
        self.projects.open_document(document.uri, version, text)
        self.edits += 1

    # ------------------------------------------------------------ diagnostics

    def publish(self) -> None:
        """Publish the changed diagnostics of all open documents.

        The most recently edited document goes first, because the user is probably viewing it.
        Publishing stops early if a new message arrives.
        """
        documents = sorted(self.projects.open.values(), key=lambda d: -d.changed)
        for document in documents[:1]:
            self.publish_one(document)
        for document in documents:
            if not self.check_project(document) or self.transport.has_more():
                return
            self.publish_one(document)
            if self.transport.has_more():
                return
        self.dirty = False

    def check_project(self, document: Document) -> bool:
        """Check a document's project. Return False if a new message interrupts the check."""
        workspace = self.projects.project(document.path).workspace
        try:
            while workspace.advance():
                if self.transport.has_more():
                    return False
        except Exception:
            # Log the error, and still publish the partial results.
            traceback.print_exc(file=sys.stderr)
        return True

    def publish_one(self, document: Document) -> None:
        """Publish a document's diagnostics, unless they equal the last ones sent."""
        try:
            diagnostics = lsp_diagnostics(self.projects.view(document.uri))
        except ResponseError as rejected:
            sys.stderr.write(f"{document.uri}: {rejected}\n")
            return
        except Exception:
            traceback.print_exc(file=sys.stderr)
            return
        params: dict[str, Any] = {"uri": document.uri, "diagnostics": diagnostics}
        if document.version is not None:
            params["version"] = document.version
        text = json.dumps(params)
        if self.sent.get(document.uri) != text:
            self.sent[document.uri] = text
            self.transport.send({"method": "textDocument/publishDiagnostics", "params": params})


def _part(params: Any, name: str) -> dict[str, Any]:
    member = params.get(name) if isinstance(params, dict) else None
    if not isinstance(member, dict):
        raise ResponseError(f"`{name}` is missing", INVALID_PARAMS)
    return member
