"""A minimal LSP client that times the responses of `meshc lsp`."""

import json
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

_PAGE = 4096


class Document:
    """A file that is open in the simulated editor."""

    def __init__(self, file: Path) -> None:
        self.uri = file.as_uri()
        self.text = file.read_text()
        self.version = 1

    def position(self, offset: int) -> dict[str, int]:
        """Convert an offset to an LSP position. The text must be ASCII."""
        before = self.text[:offset]
        return {
            "line": before.count("\n"),
            "character": offset - before.rfind("\n") - 1,
        }


class Server:
    """A `meshc lsp` subprocess.

    `ready` is the time from launch to the `initialize` response, in seconds.
    """

    def __init__(self) -> None:
        started = time.perf_counter()
        self.process = subprocess.Popen(
            [sys.executable, "-m", "meshc", "lsp"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        self.requests = 0
        self.request("initialize", {"capabilities": {}})
        self.ready = time.perf_counter() - started
        self.send("initialized", {})

    def open(self, document: Document) -> float:
        """Open a file and return the seconds until its diagnostics arrive."""
        started = time.perf_counter()
        shown = {
            "uri": document.uri,
            "languageId": "mesh",
            "version": document.version,
            "text": document.text,
        }
        self.send("textDocument/didOpen", {"textDocument": shown})
        self.diagnostics(document)
        return time.perf_counter() - started

    def change(self, document: Document, start: int, end: int, new: str) -> tuple[float, bool]:
        """Replace a range of text and wait for the diagnostics.

        Return the latency in milliseconds and whether the diagnostics include an error.
        """
        started = time.perf_counter()
        self.put(document, start, end, new)
        found = self.diagnostics(document)
        taken = time.perf_counter() - started
        return taken * 1000, any(problem["severity"] == 1 for problem in found)

    def put(self, document: Document, start: int, end: int, new: str) -> None:
        """Replace a range of text and notify the server, without waiting."""
        span = {"start": document.position(start), "end": document.position(end)}
        document.text = document.text[:start] + new + document.text[end:]
        document.version += 1
        changed = {"uri": document.uri, "version": document.version}
        changes = [{"range": span, "text": new}]
        self.send("textDocument/didChange", {"textDocument": changed, "contentChanges": changes})

    def request(self, method: str, params: Any) -> Any:
        """Send a request and return its result."""
        number = self.start_request(method, params)
        while True:
            message = self.receive()
            if message.get("id") == number:
                return message["result"]

    def start_request(self, method: str, params: Any) -> int:
        """Send a request and return its ID, without waiting."""
        self.requests += 1
        self.send(method, params, id=self.requests)
        return self.requests

    def diagnostics(self, document: Document) -> list[Any]:
        """Wait for the diagnostics of the document's latest version and return them."""
        while True:
            message = self.receive()
            if message.get("method") != "textDocument/publishDiagnostics":
                continue
            params = message["params"]
            if (params["uri"], params.get("version")) == (document.uri, document.version):
                found: list[Any] = params["diagnostics"]
                return found

    def send(self, method: str, params: Any, **more: Any) -> None:
        body = json.dumps({"jsonrpc": "2.0", "method": method, "params": params, **more}).encode()
        assert self.process.stdin is not None
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.process.stdin.flush()

    def receive(self) -> dict[str, Any]:
        output = self.process.stdout
        assert output is not None
        header = output.readline()
        if not header:
            raise EOFError("the server has exited")
        output.readline()
        message: dict[str, Any] = json.loads(output.read(int(header.split(b":")[1])))
        return message

    def memory(self) -> int:
        """Return the server's resident memory in bytes. Raises OSError without `/proc`."""
        return int(Path(f"/proc/{self.process.pid}/statm").read_text().split()[1]) * _PAGE

    def close(self) -> None:
        """Shut down the server and wait for it to exit."""
        self.request("shutdown", None)
        self.send("exit", None)
        self.process.communicate()
