"""No sink shows the password of a URL, even if the text is cut inside the password."""

import json
from collections.abc import Callable, Generator
from typing import Any

import pytest

from meshc.cli.output.reports import message_row
from meshrt.cluster.admin import admin_client
from meshrt.cluster.remote.remote_pid import MAX_REASON_LENGTH, text_to_wire
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.messages import CallReply, CallStatus, NameStatus, StatusReply
from meshrt.durable.entities.rules.failure_log import entity_name
from meshrt.durable.entities.rules.protocol import Request
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.queries.message_table import Pending
from meshrt.process.core.run_state import clear_run_state
from meshrt.process.observe.health import CHECKS, JOIN_STATUS, Check, NotReady
from meshrt.process.observe.metrics import Metric
from meshrt.process.observe.tracing.spans import Span, clip, parse_context, take_finished
from meshrt.program.startup import run
from meshrt.python.conversion.convert import Mismatch, wrong
from meshrt.system import log
from meshrt.system.redaction import abbreviate, redact
from meshrt.testing.diff import difference
from meshrt.values.panic import Panic
from meshrt.web.http import admin

URL = "postgres://app:canary@db/shop"
HIDDEN = "postgres://***@db/shop"


@pytest.fixture(autouse=True)
def _clean_state() -> Generator[None]:
    clear_run_state()
    yield
    clear_run_state()


def test_span_hides_passwords_in_its_name_attributes_and_error() -> None:
    parent = parse_context("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
    assert parent is not None
    span = Span(parent, URL)
    span.set(URL, URL)
    span.set("status", 500)
    span.set("db.password", "canary")
    span.fail(Panic(f"{URL} \udc80"))
    span.finish()
    [exported] = take_finished(10)
    assert (exported.name, exported.error) == (HIDDEN, f"{HIDDEN} ?")
    assert exported.attributes == {HIDDEN: HIDDEN, "status": 500, "db.password": "***"}


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_no_log_record_shows_a_password(
    log_format: str, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", log_format)
    fields = json.dumps({"urls": [URL], "ms": 1.5, "api_key": "canary"})
    log.write("error", URL, fields, logger="mesh.entities")
    log.write("error", URL, fields)
    runtime, program = capsys.readouterr().err.splitlines()
    assert (runtime.count(HIDDEN), program.count(HIDDEN)) == (2, 2)
    assert "canary" not in runtime + program
    assert "1.5" in runtime


def test_series_that_differ_only_in_their_passwords_are_added_up() -> None:
    other = (URL.replace("canary", "other"),)
    counter = Metric("counter", "a", URL, ("url",))
    counter.add((URL,))
    snapshot = counter.snapshot({other: 2})
    assert (snapshot["help"], snapshot["series"]) == (HIDDEN, [[[HIDDEN], 3]])
    histogram = Metric("histogram", "b", "", ("url",), (1.0,))
    histogram.observe((URL,), 0.5)
    histogram.observe(other, 2.0)
    assert histogram.snapshot()["series"] == [[[HIDDEN], {"counts": [1, 2], "sum": 2.5}]]


def test_labels_of_a_python_library_are_redacted_and_stay_distinct(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    client = pytest.importorskip("prometheus_client")
    from meshrt.process.observe import prometheus

    monkeypatch.setattr(prometheus, "REGISTRY", client.CollectorRegistry())
    gauge = client.Gauge("pools", "", ["url"], registry=prometheus.REGISTRY)
    gauge.labels(URL).set(1)
    gauge.labels(URL.replace("canary", "other")).set(2)
    (family,) = prometheus.Collector([]).collect()
    series = {sample.labels["url"]: sample.value for sample in family.samples}
    assert series == {HIDDEN: 1, f"{HIDDEN} (2)": 2}


def test_readyz_hides_the_password_in_a_check_and_a_reason(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.process.observe.health.phase", lambda: "")
    bodies = []

    def main(me: Any) -> Generator[Any, Any]:
        CHECKS[URL] = Check(lambda: False)
        JOIN_STATUS.value = lambda: NotReady(URL)
        bodies.append((yield from admin._readyz(me, None)).body)

    assert run(main) == 0
    body = json.loads(bodies[0])
    assert (body["failing"], body["reason"]) == ([HIDDEN, "sharded_services"], HIDDEN)


def test_admin_tools_receive_no_password_from_a_node(monkeypatch: pytest.MonkeyPatch) -> None:
    names = (NameStatus(URL, PidTriple("a@b:1", 1, 1)),)
    replies = [
        StatusReply(1, "a@b:1", 1, 0, 0, (), (), names, 1, 0, 0, 0),
        CallReply(1, CallStatus.OK, json.dumps({URL: [f'{URL}?token=canary" x', 1]}), ""),
        CallReply(1, CallStatus.FAILED, None, URL),
    ]
    monkeypatch.setattr(admin_client, "_query_node", lambda *_arguments: replies.pop(0))
    assert admin_client.query_status("a@b:1", "", 1).names[0].name == HIDDEN
    query = ("process", "", 1, "node", "", 1)
    assert admin_client.query_subject(*query) == {HIDDEN: [f'{HIDDEN}?token=***" x', 1]}
    with pytest.raises(admin_client.AdminRequestError) as failure:
        admin_client.query_subject(*query)
    assert str(failure.value) == f"node: {HIDDEN}"


def test_failed_message_is_listed_without_the_password_in_its_error() -> None:
    message = Pending(
        1, "A", encode_key("k"), 0, None, "add", encode_term(()), 1, URL, None, "retrying"
    )
    assert message_row(message)["error"] == HIDDEN


def failed_turn(text: str) -> str:
    turn = Turn(None, Request(*[b""] * len(Request._fields)), 0)
    turn.fail(text)
    return turn.data.decode()


def mismatch(text: str) -> str:
    with pytest.raises(Mismatch) as failure:
        wrong(text, "Int")
    return str(failure.value)


@pytest.mark.parametrize(
    ("shorten", "limit"),
    [
        pytest.param(clip, 2048, id="span"),
        pytest.param(redact, 16_384, id="log"),
        pytest.param(text_to_wire, MAX_REASON_LENGTH, id="remote exit reason"),
        pytest.param(failed_turn, 4096, id="entity turn"),
        pytest.param(lambda text: entity_name(("A", encode_key(text))), 80, id="entity key"),
        pytest.param(mismatch, 40, id="Python value"),
        pytest.param(lambda text: str(difference(text, "")), 100, id="diff"),
    ],
)
@pytest.mark.parametrize("repeats", [3, 1000])
def test_text_that_is_cut_inside_a_password_does_not_show_it(
    shorten: Callable[[str], str], limit: int, repeats: int
) -> None:
    text = shorten(" " * (limit - 25) + URL.replace("canary", "canary" * repeats))
    assert "postgres://***" in text
    assert "canary" not in text


def test_long_text_without_credentials_is_only_cut() -> None:
    assert abbreviate(URL, len(URL)) == URL
    assert abbreviate("http://host/" + "a" * 5000, 15) == "http://host/aa…"
    assert redact("http://host/" + "a" * 5000, 12) == "http://host/… (5000 more characters)"
