"""Escaping of untrusted text, and the runtime's output that uses it."""

import json
import unicodedata

import pytest

from meshrt.std.io import inspect_labelled
from meshrt.system import log
from meshrt.system.crash import report as crash_report
from meshrt.system.terminal import escape_controls, escape_lines, safe_line
from meshrt.testing.diff import difference
from meshrt.values.panic import Panic
from meshrt.values.printer import format_value
from tests.support.hostile_text import ESCAPED, HOSTILE, assert_harmless
from tests.support.log_lines import without_times

Capture = pytest.CaptureFixture[str]


def test_every_control_character_is_escaped_as_in_json() -> None:
    overrides = ("LRE", "RLE", "LRO", "RLO", "PDF", "LRI", "RLI", "FSI", "PDI")
    controls = "".join(
        char
        for char in map(chr, range(0x3000))
        if unicodedata.category(char) in ("Cc", "Zl", "Zp")
        or unicodedata.bidirectional(char) in overrides
    )
    escaped = escape_controls(controls)
    assert escaped.isascii() and escaped.isprintable()
    assert json.loads(f'"{escaped}"') == controls
    assert escape_controls(escaped) == escaped


def test_ordinary_text_is_unchanged() -> None:
    text = "é\u00a0日本 שלום 👩\u200d💻 C:\\new\n\tnext"
    assert escape_lines(text) == text


def test_undecodable_byte_of_a_file_name_is_escaped() -> None:
    assert escape_controls("a\udc9b") == r"a\udc9b"


def test_truncating_inside_a_password_does_not_reveal_it() -> None:
    assert safe_line("http://ann:secret@host", 13) == "http://***@ho… (2 more characters)"


def test_runtime_report_is_one_line_without_passwords(capsys: Capture) -> None:
    log.report("error", "mesh.runtime", f"{HOSTILE} http://ann:secret@host")
    assert without_times(capsys.readouterr().err) == f"[error] {ESCAPED} http://***@host\n"


@pytest.mark.parametrize("failure", [Panic, RuntimeError])
def test_full_crash_report_is_escaped_and_redacted(
    failure: type[Exception], capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = f"{HOSTILE} postgres://ann:secret@db"
    monkeypatch.setenv("MESH_CRASH", "full")
    error = failure(text)
    error.__cause__ = ValueError(text)
    assert text in crash_report.report(error)
    output = capsys.readouterr().err
    assert_harmless(output)
    assert "secret" not in output


@pytest.mark.parametrize("log_format", ["text", "json"])
def test_log_entry_is_one_line(
    log_format: str, capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", log_format)
    fields = {HOSTILE: HOSTILE, "a": "\x9b", "b": [HOSTILE], "c=1 d": 2}
    log.write("info", HOSTILE, json.dumps(fields, ensure_ascii=False, indent="\t"))
    line = capsys.readouterr().err.removesuffix("\n")
    assert line.isprintable()
    if log_format == "json":
        entry = json.loads(line)
        own = {"time": entry["time"], "level": "info", "logger": "mesh.app"}
        assert entry == {**own, "message": HOSTILE, **fields}
    else:
        assert f'[info] {ESCAPED} "{ESCAPED}"="{ESCAPED}"' in line
        assert '"c=1 d"=2' in line


@pytest.mark.parametrize("key", ["level", r"\u006cevel"])
def test_field_cannot_replace_the_level_of_a_json_log_entry(
    key: str, capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_LOG_FORMAT", "json")
    log.write("info", "received", f'{{"{key}":"error","id":7}}')
    entry = json.loads(capsys.readouterr().err)
    assert (entry["level"], entry["level_"], entry["id"]) == ("info", "error", 7)


def test_inspect_escapes_the_label_and_the_value(capsys: Capture) -> None:
    assert inspect_labelled(HOSTILE, HOSTILE) == HOSTILE
    assert capsys.readouterr().err == f'{ESCAPED}: "{ESCAPED}"\n'


def test_repl_shows_control_characters_as_mesh_escapes() -> None:
    assert format_value("\n\x1b\u202eé") == r'"\n\u{1b}\u{202e}é"'


def test_diff_caret_accounts_for_escapes() -> None:
    common = "\x1b" + "a" * 45
    _, changed, caret = map(escape_controls, difference(common + "tea", common + "pea"))
    assert changed[caret.index("^")] == "p"
