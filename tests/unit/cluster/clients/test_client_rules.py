"""The rules for a client's requests, events and credit, without a driver."""

from typing import Any

from meshrt.cluster.clients.client.event_buffer import MAX_BYTES, EventBuffer, Gap
from meshrt.cluster.clients.client.requests import Delivery, OpenRequests, Request, Time
from meshrt.cluster.clients.gateway.window import Window
from meshrt.cluster.wire.messages import ClientReply, Incarnation
from meshrt.cluster.wire.statuses import OK

NODE = Incarnation("a@h", 1)


def one_open_request(timeout: float) -> OpenRequests:
    requests = OpenRequests(1, lambda _request, _outcome: None)
    requests.start(Request("call", (), timeout, Delivery.EXACTLY_ONCE), Time(0, 0))
    return requests


def connect(requests: OpenRequests, now: float) -> list[Any]:
    """Open a connection, and return the list that collects its messages."""
    sent: list[Any] = []
    requests.on_connected(sent.append, Time(now, now))
    return sent


def test_request_is_not_sent_after_its_deadline() -> None:
    assert len(connect(one_open_request(timeout=5), now=4)) == 1
    assert connect(one_open_request(timeout=5), now=5) == []


def test_age_of_a_request_counts_from_its_first_unanswered_attempt() -> None:
    requests = one_open_request(timeout=60)
    ages = []
    for now in (1, 2, 3):
        (message,) = connect(requests, now)
        ages.append(message.age_ms)
        requests.on_lost(NODE, "reset")
    assert ages == [None, 1000, 2000]


def test_small_request_passes_large_ones_that_wait_for_their_window() -> None:
    requests = OpenRequests(1, lambda _request, _outcome: None)
    sent = connect(requests, now=0)
    for size in (17 << 20, 8 << 20, 8 << 20, 1 << 20, 100):
        requests.start(Request("call", (bytes(size),), 60, Delivery.EXACTLY_ONCE), Time(0, 0))
    assert [message.request for message in sent] == [1, 5]
    requests.on_reply(ClientReply(1, OK, b""))
    requests.send_large(Time(1, 1))
    assert [message.request for message in sent] == [1, 5, 2, 3]
    requests.on_lost(NODE, "reset")
    assert [message.request for message in connect(requests, now=2)] == [5, 2, 3]


def test_few_large_events_fill_the_buffer() -> None:
    buffer = EventBuffer()
    for event in "abc":
        buffer.put(event, MAX_BYTES // 2)
    assert [buffer.take(), buffer.take()] == ["a", "b"]
    assert isinstance(buffer.take(), Gap)


def test_call_waits_behind_earlier_calls_despite_credit() -> None:
    window = Window()
    window.waiting["client", 1] = 0.0
    assert not window.take(is_full=False)
    assert list(window.release()) == [(("client", 1), 0.0)]
    assert window.take(is_full=False)
