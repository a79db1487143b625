"""The calls that a gateway makes for its clients to a service on another node."""

from collections.abc import Generator
from types import SimpleNamespace
from typing import Any

import pytest

from meshrt.cluster.remote import service_requests
from meshrt.cluster.remote.failures import failure_in
from meshrt.cluster.remote.service_requests import DELIVERY, MAX_BACKLOG, serve_delivery
from meshrt.cluster.wire.messages import Request
from meshrt.process.behaviours import service
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.values.failure import Cause, Failure


class RemoteService:
    """The pid of a service on another node. While it hangs, calls stay in its mailbox."""

    def __init__(self, unread: int) -> None:
        self.process: Any = SimpleNamespace(alive=True, unread=unread, mailbox=())
        self.is_hung = True
        self.request_count = 0

    def call(self, _me: None, handler: Any, arguments: Any, _ms: int) -> Generator[Any, Any, Any]:
        yield from ()
        self.request_count += 1
        if handler == DELIVERY:
            replies: list[Any] = []
            connection: Any = SimpleNamespace(send=lambda reply, _sender: replies.append(reply))
            serve_delivery(self.process, connection, Request(1, 1, 1, 1, *handler, arguments))
            return None, None if replies[0].ok else failure_in(replies[0])
        self.process.unread += self.is_hung
        return (None, Failure(Cause.TIMEOUT, "late")) if self.is_hung else ("reply", None)


def outcome(pid: Any) -> str:
    no_process: Any = None
    try:
        next(service_requests.call(no_process, pid, ("Main.Till", "peek", "()"), (), 1))
    except StopIteration as end:
        return str(end.value)
    except CallFailed as failure:
        return failure.cause.name.lower()
    raise AssertionError("the call waits")


def test_calls_that_time_out_stop_filling_the_mailbox_of_a_remote_service() -> None:
    pid = RemoteService(MAX_BACKLOG - 2)
    assert [outcome(pid) for _ in range(4)] == ["timeout", "timeout", "overloaded", "overloaded"]
    pid.is_hung, pid.process.unread = False, 0
    assert outcome(pid) == "reply"
    pid.request_count = 0
    assert (outcome(pid), pid.request_count) == ("reply", 1)


def test_service_name_from_a_client_does_not_become_a_metric_label(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    counts: Any = {"(unknown)": 0}
    monkeypatch.setattr(service, "CALL_TIMEOUTS", counts)
    assert "Invented.peek" in service.record_timeout(("Invented", "peek", "()"), 0).text
    assert counts == {"(unknown)": 1}
