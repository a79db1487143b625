"""The start of tracing and the collector's settings, without the OpenTelemetry SDK."""

import logging
from collections.abc import Iterator
from threading import Thread
from unittest.mock import Mock

import pytest

from meshrt.process.behaviours.service import Service
from meshrt.process.core.run_state import clear_run_state
from meshrt.process.observe.tracing import collector, startup
from meshrt.program.startup import run
from meshrt.system import tracing_switch
from meshrt.values.panic import StartupFailure

ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT"
TRACES_ENDPOINT = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"
HEADERS = "OTEL_EXPORTER_OTLP_HEADERS"
TRACES_HEADERS = "OTEL_EXPORTER_OTLP_TRACES_HEADERS"


@pytest.fixture(autouse=True)
def exporter(monkeypatch: pytest.MonkeyPatch) -> Iterator[Mock]:
    """Enable tracing, and return a substitute for the class `Exporter`."""

    async def flush() -> None:
        pass

    export = Mock()
    export.Exporter.return_value.flush = flush
    monkeypatch.setattr(startup, "load_extra", lambda _switch, _module: export)
    monkeypatch.setattr(startup, "hooks", Mock())
    monkeypatch.setenv(ENDPOINT, "http://host:4318")
    yield export.Exporter
    clear_run_state()


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        (ENDPOINT, "http://"),
        (ENDPOINT, "http://:4318"),
        (ENDPOINT, "https:///v1/traces"),
        (ENDPOINT, "http://host:65536"),
        (ENDPOINT, "http://host :4318"),
        (ENDPOINT, "http://ann:SECRET/x@host"),
        (ENDPOINT, "http://ann:12/SECRET@host"),
        (ENDPOINT, "http://ann:SECRET\\x@host"),
        (TRACES_ENDPOINT, "http://ann:SECRET#x@host"),
        (HEADERS, "Authorization: Bearer SECRET"),
        (HEADERS, "Authorization: Basic SECRET=="),
        (HEADERS, "a=1,SECRET"),
        (HEADERS, 'key="SECRET"'),
        (HEADERS, "key=SECRET%0Ax"),
        (TRACES_HEADERS, "key=SECRET;x"),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"),
    ],
)
def test_invalid_variable_stops_the_start_and_is_not_quoted(
    variable: str, value: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv(variable, value)
    with pytest.raises(StartupFailure):
        startup.install()
    error = capsys.readouterr().err
    assert variable in error
    assert "SECRET" not in error


@pytest.mark.parametrize(
    ("variables", "url", "headers"),
    [
        ({ENDPOINT: " http://host:1/ \n"}, "http://host:1/v1/traces", ""),
        ({ENDPOINT: "https://a:b%2F@[::1]/c?d=e"}, "https://a:b%2F@[::1]/c/v1/traces?d=e", ""),
        ({TRACES_ENDPOINT: " http://other/spans "}, "http://other/spans", ""),
        ({TRACES_ENDPOINT: " "}, "http://host:4318/v1/traces", ""),
        (
            {TRACES_HEADERS: " ", HEADERS: "a=b c, d=%3B=,"},
            "http://host:4318/v1/traces",
            "a=b c, d=%3B=,",
        ),
        ({TRACES_HEADERS: "a=b\n", HEADERS: "unused"}, "http://host:4318/v1/traces", "a=b"),
    ],
)
def test_exporter_gets_trimmed_values_and_blank_variables_are_unset(
    variables: dict[str, str],
    url: str,
    headers: str,
    exporter: Mock,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    run(lambda _me: None)
    exporter.assert_called_once_with(url, headers)


@pytest.mark.parametrize("name", ["exporter", "urllib3.connection", "urllib3.connectionpool"])
def test_only_the_records_of_the_export_lose_their_queries(
    name: str, caplog: pytest.LogCaptureFixture
) -> None:
    collector.redact_export_logs("exporter")
    arguments = ("%s failed", "http://ann:SECRET@host/?key=SECRET")
    for thread_name in (collector.EXPORT_THREAD, "other"):
        thread = Thread(target=logging.getLogger(name).error, args=arguments, name=thread_name)
        thread.start()
        thread.join()
    assert caplog.messages == ["http://***@host/?*** failed", f"{arguments[1]} failed"]


@pytest.mark.parametrize("is_late", [False, True])
def test_warning_if_the_endpoint_is_set_after_a_service_is_defined(
    is_late: bool, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(tracing_switch, "_was_off", False)
    if is_late:
        monkeypatch.delenv(ENDPOINT)
    Service("Main.Till").call("get", lambda _me, state: (state, state))
    monkeypatch.setenv(ENDPOINT, "http://host:4318")
    run(lambda _me: None)
    assert (f"Set {ENDPOINT} before you import" in capsys.readouterr().err) == is_late
