"""`Log`: log levels and the output formats on standard error."""

from __future__ import annotations

import re

import pytest

from meshrt import log

TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"


@pytest.fixture(autouse=True)
def fresh(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(log, "_min_level", -1)
    for name in ("MESH_LOG", "MESH_LOG_FORMAT"):
        monkeypatch.delenv(name, raising=False)


def lines(capfd: pytest.CaptureFixture[str]) -> list[str]:
    return [re.sub(TIME, "TIME", line) for line in capfd.readouterr().err.splitlines()]


def test_text_format(capfd: pytest.CaptureFixture[str]) -> None:
    log.write("info", "saved")
    log.write("info", "saved", '{"by":"ann b","id":7,"tags":["a"],"x":"a=b","y":""}')
    log.write("debug", "hidden")
    log.write("error", "one\nline")
    assert lines(capfd) == [
        "TIME [info] saved",
        'TIME [info] saved by="ann b" id=7 tags="[\\"a\\"]" x="a=b" y=""',
        "TIME [error] one\\nline",
    ]


def test_entries_below_the_level_are_suppressed(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_LOG", "warning")
    for level in ("debug", "info", "warning", "error"):
        log.write(level, level)
    log.set_level("none")
    log.write("error", "hidden")
    assert lines(capfd) == ["TIME [warning] warning", "TIME [error] error"]


def test_json_format(capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", "json")
    log.write("info", 'a "b"')
    log.write("info", "c", '{"id":7}')
    log.write("info", "d", "[1]")
    start = '{"time":"TIME","level":"info","message":'
    assert lines(capfd) == [
        start + '"a \\"b\\""}',
        start + '"c","id":7}',
        start + '"d","value":[1]}',
    ]
