"""A client for JSON APIs that tracks route coverage. It uses curl if that is installed."""

import json
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from tests.web.http_client import TIMEOUT, Client

Route = tuple[str, str]
"""An HTTP method and a path pattern."""

JsonResponse = tuple[int, Any]
"""A status code and the decoded JSON body, or None for an empty body."""


class Api:
    """A client for a local service that sends the headers in `fields` with every request.

    `requested` records the method and path of each request.
    """

    def __init__(self, port: int, fields: dict[str, str] | None = None) -> None:
        self.port = port
        self.fields = fields or {}
        self.requested: list[tuple[str, str]] = []

    def with_header(self, name: str, value: str) -> Api:
        """Return a client that sends an additional header and shares this one's request log."""
        other = Api(self.port, self.fields | {name: value})
        other.requested = self.requested
        return other

    def uncovered(self, routes: set[Route]) -> set[Route]:
        """Return the routes that no request has matched."""
        return {
            (method, pattern)
            for method, pattern in routes
            if not any(
                sent == method and re.fullmatch(re.sub(":[a-z_]+", "[^/]+", pattern), path)
                for sent, path in self.requested
            )
        }

    def get(self, target: str) -> JsonResponse:
        return self.request("GET", target)

    def post(self, target: str, content: Any) -> JsonResponse:
        return self.request("POST", target, content)

    def put(self, target: str, content: Any = None) -> JsonResponse:
        return self.request("PUT", target, content)

    def delete(self, target: str) -> JsonResponse:
        return self.request("DELETE", target)

    def request(self, method: str, target: str, content: Any = None) -> JsonResponse:
        self.requested.append((method, target.partition("?")[0]))
        body = "" if content is None else json.dumps(content)
        send = self._by_curl if shutil.which("curl") else self._by_socket
        status, text = send(method, target, body)
        return status, json.loads(text) if text else None

    def _by_curl(self, method: str, target: str, body: str) -> tuple[int, str]:
        command = ["curl", "--silent", "--show-error", "--max-time", str(TIMEOUT)]
        command += ["--request", method, "--write-out", "\n%{http_code}"]
        for name, value in self.fields.items():
            command += ["--header", f"{name}: {value}"]
        if body:
            command += ["--header", "Content-Type: application/json", "--data-binary", "@-"]
        command.append(f"http://127.0.0.1:{self.port}{target}")
        done = subprocess.run(command, input=body, capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        text, _, status = done.stdout.rpartition("\n")
        return int(status), text

    def _by_socket(self, method: str, target: str, body: str) -> tuple[int, str]:
        fields = "".join(f"{name}: {value}\r\n" for name, value in self.fields.items())
        with Client(self.port) as client:
            response = client.request(target, method=method, body=body.encode(), fields=fields)
        return response.status, response.body


def routes(project: Path) -> set[Route]:
    """Return the routes declared in a project's source code."""
    text = "\n".join(path.read_text() for path in project.rglob("*.mpl"))
    found = re.findall(r'HTTP\.on_(\w+)\("([^"]+)"', text)
    return {(method.upper(), pattern) for method, pattern in found}
