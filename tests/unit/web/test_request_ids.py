"""The id of a request in its copies."""

from types import SimpleNamespace

from meshrt.durable.continuity.http_codec import request_of, request_to_wire
from meshrt.web.http.request_parser import Head, Request
from meshrt.web.http.watch_requests import RepeatedRequest


def new_request() -> Request:
    return Request(Head("GET", "/"), SimpleNamespace(address="127.0.0.1"))


def test_repeated_request_of_a_watch_keeps_the_id() -> None:
    request = new_request()
    assert RepeatedRequest(request).identify() == request.identify()


def test_forwarded_request_has_the_layout_of_earlier_releases() -> None:
    request = new_request()
    values = request_to_wire(request)
    forwarded = request_of(values)
    assert (len(values), forwarded.identify(), forwarded.head.parameters) == (7, request.id, {})
    assert request_of((*values[:-1], ())).identify() != request.id
