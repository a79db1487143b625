"""The Python tracebacks of failed steps: their text, their storage and their views."""

import json
from argparse import Namespace
from collections.abc import Callable
from functools import partial
from typing import Any

import pytest

from meshc.cli.output.reports import as_text
from meshc.cli.workflows import inspection
from meshrt.durable.workflows.admin import dashboard
from meshrt.durable.workflows.operations import api
from meshrt.process.behaviours import job
from meshrt.process.core.process import Process, current
from meshrt.process.core.suspending import Suspending
from meshrt.python.exception_mapping import (
    call_callback,
    error_of,
    export_failure,
    import_failure,
    pull_items,
)
from meshrt.system.crash.python_traceback import MAX_BYTES, positions_only, python_traceback
from meshrt.system.crash.report import WorkerPanic, export_panic
from meshrt.values import Err, Ok, Panic
from tests.unit.durable.workflows.program import Program, attempt, panic

in_trio = Suspending(Process.trio)
call_python = partial(call_callback, str)


def charge(reason: str = "declined") -> None:
    raise ValueError(reason)


def charge_or_err(reason: str) -> str:
    with pytest.raises(ValueError, match=reason) as caught:
        charge(reason)
    return error_of(caught.value, "charge")._0


def panic_from(function: Callable[..., Any], *arguments: Any) -> Panic:
    with pytest.raises(Panic) as caught:
        call_python(function, *arguments)
    return caught.value


def test_traceback_has_causes_and_groups_but_no_secrets() -> None:
    def connect() -> None:
        try:
            charge("postgres://ann:hunter2@db/shop \x1b[2J \udc80")
        except ValueError as error:
            raise ExceptionGroup("all failed", [error]) from KeyError("first")

    text = python_traceback(panic_from(connect))
    assert text.startswith("KeyError: 'first'\n\nThe above exception was the direct cause")
    assert "| ValueError: postgres://***@db/shop \\u001b[2J \\udc80" in text
    assert ", in charge\n" in text
    assert "hunter2" not in text
    assert "exception_mapping" not in text


def test_deep_traceback_keeps_both_ends() -> None:
    def descend(depth: int) -> Any:
        return (lambda: descend(depth - 1))() if depth else charge("é" * 10**6)

    text = python_traceback(panic_from(descend, 100))
    assert len(text.encode()) <= MAX_BYTES
    assert text.startswith("Traceback")
    assert "… (frames omitted)" in text
    assert "raise ValueError(reason)\nValueError: éé" in text
    assert text.endswith("more characters)")


def test_long_chain_keeps_its_end() -> None:
    def wrap(depth: int) -> None:
        try:
            depth and wrap(depth - 1)
        finally:
            charge(f"level {depth}")

    text = python_traceback(panic_from(wrap, 40))
    assert len(text.encode()) <= MAX_BYTES
    assert text.startswith("… (the start is omitted)\n")
    assert text.endswith("ValueError: level 40")


def test_traceback_survives_an_iterator_and_a_worker() -> None:
    failure = panic_from(list, pull_items(map(charge, "a"), "items"))
    assert ", in charge\n" in python_traceback(WorkerPanic(*export_panic(failure)))
    assert ", in charge\n" in python_traceback(import_failure(*export_failure(failure)))


def test_traceback_moves_from_the_record_to_the_journal(program: Program) -> None:
    bugs = [charge, charge, str]
    pay = program.step("pay", lambda: call_python(bugs.pop(0)), retries=1)
    run = program.run(pay, program.step("ship"))
    text = run.record.traceback
    assert (run.state, text.splitlines()[-1]) == ("retrying", "ValueError: declined")
    program.advance(1000)
    assert (run.state, run.record.traceback) == ("blocked", text)
    run.resume()
    assert [entry.traceback for entry in run.entries] == [text, ""]
    assert run.record.traceback == ""


@pytest.mark.parametrize("is_nested", [False, True])
def test_traceback_is_that_of_the_quoted_error(program: Program, is_nested: bool) -> None:
    def errors() -> list[str]:
        process = job.start(current(), call_python, charge, "in a job")
        return [charge_or_err("early"), Suspending(job.wait)(process)._0, charge_or_err("late")]

    source = program.step("inner", errors) if is_nested else errors
    reasons = [0, 1]
    run = program.run(program.step("pay", lambda: api.retry(f"oh: {source()[reasons.pop(0)]}")))
    assert run.record.traceback.endswith("ValueError: early")
    program.advance(1000)
    assert run.record.traceback.endswith("ValueError: in a job")


def test_handled_exception_is_not_presented_as_the_cause(program: Program) -> None:
    lookup = partial(charge_or_err, "no cache")
    run = program.run(program.step("find", lookup), program.step("pay", lambda: lookup() + panic()))
    assert run.entries[0].traceback == ""
    assert "may not be the cause" in positions_only(run.record.traceback)


def test_body_sees_no_traceback(program: Program) -> None:
    pay = program.step("pay", partial(call_python, charge), retries=0)
    assert program.run(partial(attempt, pay)).result == Ok(Err("charge: ValueError: declined"))


def test_command_and_dashboard_show_tracebacks(program: Program) -> None:
    pay = program.step("pay", partial(call_python, charge), retries=0)
    text = program.run(partial(attempt, pay), pay).record.traceback

    def show(**options: bool) -> Any:
        arguments = Namespace(workflow="flow", id="a", limit=10, first=None, **options)
        return program.call(in_trio, inspection.show, program.store, arguments)

    report = show(json=True)
    assert report["traceback"] == report["journal"][0]["traceback"] == text
    for title in ("traceback", "traceback of operation 1"):
        assert f"\n{title}:\n  Traceback (most recent call last):\n" in as_text(show(json=False))
    for values, expected in [("show", text), ("hide", "\n".join(text.split("\n")[:2]))]:
        query = json.dumps({"workflow": "Main.flow", "id": "a", "values": values})
        reply = program.call(in_trio, dashboard.reply_to, program.store, "run", query, 10)["run"]
        assert reply["pending"]["traceback"] == reply["entries"][0]["traceback"] == expected
