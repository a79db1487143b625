"""A client for the HTTP API of `samples/chat`."""

import json
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlencode
from uuid import uuid4

from tests.cluster.mesh_programs import TIMEOUT

SAMPLE: Final = Path(__file__).parents[2] / "samples" / "chat"
PAGE_SIZE: Final = 50

type Message = dict[str, Any]


class Chat:
    """A keep-alive connection that never repeats a request. Keywords are query parameters."""

    def __init__(self, port: int) -> None:
        self._connection = HTTPConnection("127.0.0.1", port, timeout=TIMEOUT)

    def close(self) -> None:
        self._connection.close()

    def request(
        self, method: str, path: str, body: bytes = b"", key: str | None = None, **query: object
    ) -> tuple[int, str]:
        """Return the status and the body. The idempotency key is random by default."""
        headers = {"Idempotency-Key": uuid4().hex if key is None else key}
        self._connection.request(method, f"/api/{path}?{urlencode(query)}", body, headers)
        response = self._connection.getresponse()
        return response.status, response.read().decode()

    def get(self, path: str, **query: object) -> Any:
        status, body = self.request("GET", path, b"", None, **query)
        assert status == 200, (status, body)
        return json.loads(body)

    def say(self, text: str, key: str | None = None, **query: object) -> tuple[int, str]:
        return self.request("POST", "messages", text.encode(), key, **query)

    def erase(self, user: str) -> None:
        assert self.request("POST", "erasures", user=user) == (202, "")

    def page(self, **query: object) -> list[Message]:
        """Return one page of messages, newest first."""
        return list(self.get("messages", **query)["messages"])

    def history(self) -> list[Message]:
        """Scroll back through the whole lobby, and return its messages, oldest first."""
        page = self.page()
        messages = list(page)
        while len(page) == PAGE_SIZE:
            page = self.page(before=page[-1]["id"])
            messages += page
        return messages[::-1]
