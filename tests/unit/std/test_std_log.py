"""`Log`: log levels and the output formats on standard error."""

import re

import pytest

from meshrt.system import log, redaction
from tests.support.log_lines import TIME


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


def test_json_format(capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", "json")
    log.write("info", 'a "b"')
    log.write("info", "c", '{"id":7}')
    log.write("info", "d", "[1]")
    start = '{"time":"TIME","level":"info","message":'
    assert lines(capfd) == [
        start + '"a \\"b\\"","logger":"mesh.app"}',
        start + '"c","logger":"mesh.app","id":7}',
        start + '"d","logger":"mesh.app","value":[1]}',
    ]


def test_renamed_field_does_not_replace_another_field(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", "json")
    log.write("info", "a", '{"pid":1,"pid_":2}')
    assert lines(capfd)[0].endswith('"logger":"mesh.app","pid__":1,"pid_":2}')


def test_report_shows_details_as_text_and_fields_as_json(
    capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    for log_format in ("text", "json"):
        monkeypatch.setenv("MESH_LOG_FORMAT", log_format)
        stack = ["ftp://a:b@c"]
        log.report("error", "mesh.crash", "a", prefix="> ", details=stack, fields={"stack": stack})
    start = '{"time":"TIME","level":"error","message":"a","logger":"mesh.crash"'
    assert lines(capfd) == ["TIME [error] > a", "ftp://***@c", start + ',"stack":["ftp://***@c"]}']


@pytest.mark.parametrize(
    ("text", "fields"),
    [
        ("password=hunter2", "{}"),
        ("ftp://ann:hunter2@host", "{}"),
        ("/files?sig=hunter2", "{}"),
        ("a", '{"Pass-word":"hunter2"}'),
        ("a", '{"to_ken":"hunter2"}'),
        ("a", '{"\\u0074oken":"hunter2"}'),
        ("a", '{"a":["ftp://ann:hunter2@host"]}'),
        ("a", '{"a":"hunter2_of-the-Shop"}'),
    ],
)
def test_each_sign_of_a_secret_causes_redaction(
    text: str, fields: str, capfd: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(redaction, "_secrets_of_environment", lambda: ["hunter2_of-the-Shop"])
    log.write("info", text, fields)
    (line,) = lines(capfd)
    assert "***" in line
    assert "hunter2" not in line


@pytest.mark.parametrize("name", redaction._SECRET_ENDINGS)
def test_no_secret_name_is_harmless(name: str) -> None:
    assert not redaction.is_harmless(name)
