"""Logging configuration: `MESH_LOG`, Python's own output in JSON mode, and Python hosts."""

import json
import os
import subprocess
import sys

import pytest

from meshrt.system.settings import LOG
from tests.support.log_lines import without_times


def python(code: str, **environment: str) -> subprocess.CompletedProcess[str]:
    """Run `code` in a new interpreter, because the configuration of `logging` is global."""
    return subprocess.run(
        [sys.executable, "-c", code],
        env={**os.environ, "MESH_LOG": "", **environment},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_levels_are_read_by_logger(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LOG", "warning, mesh.http = info,httpx=none,")
    assert LOG.get() == {"mesh": 30, "mesh.http": 20, "httpx": 100}


@pytest.mark.parametrize("entry", ["loud", "INFO", "mesh.http", "mesh.http=", "=info", "a=b=info"])
def test_invalid_entry_is_rejected(entry: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LOG", f"info,{entry}")
    with pytest.raises(ValueError, match=f"MESH_LOG has the invalid entry `{entry}`"):
        LOG.get()


def test_invalid_format_stops_the_program_before_it_is_imported() -> None:
    code = "from meshrt.program.startup import start; exit(start('this', uses_processes=False))"
    done = python(code, MESH_LOG_FORMAT="xml")
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr == "MESH_LOG_FORMAT must be `text` or `json`, not `xml`\n"


@pytest.mark.slow
def test_levels_apply_by_logger_and_do_not_hide_crashes() -> None:
    code = """
from meshrt.system import log
for logger in ("app", "http", "crash"):
    for level in ("debug", "info", "error"):
        log.report(level, f"mesh.{logger}", f"{logger} {level}")
log.set_level("error")
log.report("error", "mesh.app", "enabled again")
"""
    done = python(code, MESH_LOG="none,mesh.http=info")
    assert [line.partition("] ")[2] for line in done.stderr.splitlines()] == [
        "http info",
        "http error",
        "crash error",
        "enabled again",
    ]


@pytest.mark.slow
def test_uncaught_python_exceptions_and_fatal_errors_are_json() -> None:
    code = """
import sys, threading
from meshrt.system.loading.loader import start_logging
from meshrt.system.stdio import exit_on_write_error
start_logging()
class Leaky:
    def __del__(self): raise KeyError("finalizer")
Leaky()
thread = threading.Thread(target=int, args=["thread"])
thread.start()
thread.join()
sys.excepthook(ValueError, ValueError("main"), None)
exit_on_write_error(OSError(28, "disk full"))
"""
    records = [*map(json.loads, python(code, MESH_LOG_FORMAT="json").stderr.splitlines())]
    for record, text in zip(records, ["finalizer", "thread", "main"], strict=False):
        assert text in record["message"] and text in record["stack"][-1]
    assert [record["message"] for record in records[3:]] == [
        "cannot write to standard output: disk full"
    ]


@pytest.mark.slow
def test_python_host_keeps_its_configuration_and_gets_each_record_once() -> None:
    code = """
import logging, sys
from meshrt.system import log
from meshrt.system.crash import report as crash_report
from meshrt.values.panic import Panic
log.report("info", "mesh.http", "before the host has a handler")
logging.basicConfig(stream=sys.stdout, level="INFO", format="%(name)s %(levelname)s %(message)s")
log.write("info", "100% sold")
crash_report.report(Panic("no tea"))
logging.root.setLevel("WARNING")
log.write("info", "hidden")
logging.root.handlers[0].setFormatter(logging.Formatter("%(fields)s"))
log.write("error", "", '{"price":1.5}')
"""
    done = python(code)
    assert done.stdout.splitlines() == [
        "mesh.app INFO 100% sold",
        "mesh.crash ERROR Mesh panic at <unknown>:0: no tea",
        "meshrt.values.panic.Panic: no tea",
        "{'price': 1.5}",
    ]
    assert without_times(done.stderr) == "[info] before the host has a handler\n"


@pytest.mark.slow
def test_json_lines_escape_a_newline_once_and_hide_passwords() -> None:
    code = r"""
import logging
from meshrt.system import log
from meshrt.system.loading import loader
loader.start_logging()
text = "one\ntwo\x9b postgres://ann:secret@db"
log.report("error", "mesh.crash", text, fields={"state": text, "stack": [text]})
logging.warning(text)
"""
    lines = python(code, MESH_LOG_FORMAT="json").stderr.splitlines()
    assert all(map(str.isprintable, lines))
    crash, library = map(json.loads, lines)
    texts = [crash["message"], crash["state"], *crash["stack"], library["message"]]
    assert texts == ["one\ntwo\x9b postgres://***@db"] * 4


@pytest.mark.slow
def test_early_warning_of_a_library_does_not_change_the_format_of_a_program() -> None:
    code = """
import logging
from meshrt.system import log
from meshrt.system.loading import loader
loader.start_logging()
logging.warning("early")
log.report("error", "mesh.crash", "no tea", details=["  in main"])
"""
    assert without_times(python(code).stderr).splitlines() == [
        "WARNING:root:early",
        "[error] no tea",
        "  in main",
    ]
