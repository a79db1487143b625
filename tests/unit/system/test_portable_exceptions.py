"""The `exc_info` of crash reports. `tests/python/test_error_trackers.py` uses a real tracker."""

import logging
import marshal
from traceback import extract_tb, format_exception

import pytest

from meshrt.python.exception_mapping import export_failure, import_failure, panic_of
from meshrt.system import log
from meshrt.system.crash.portable_exceptions import from_chain, to_chain
from meshrt.system.crash.report import report


class Declined(KeyError):
    def __init__(self, *, card: str) -> None:
        super().__init__(f"{card} at postgres://ann:secret@db")


def charge() -> BaseException:
    try:
        raise Declined(card="visa") from ExceptionGroup("tries", [OSError(5, "down"), EOFError()])
    except Declined as error:
        return error


@pytest.mark.parametrize("is_in_worker", [False, True])
def test_record_has_the_exception_that_caused_the_panic(
    is_in_worker: bool, caplog: pytest.LogCaptureFixture
) -> None:
    error = charge()
    if is_in_worker:
        error = import_failure(*marshal.loads(marshal.dumps(export_failure(error))))
    report(panic_of(error, "charge"))
    (record,) = caplog.records
    assert record.exc_info is not None
    cls, copy, traceback = record.exc_info
    assert isinstance(copy, KeyError) and copy.__cause__ is not None
    assert f"{cls.__module__}.{cls.__name__}" == f"{__name__}.Declined"
    assert str(copy) == "'visa at postgres://***@db'"
    assert str(copy.__cause__.__cause__) == "[Errno 5] down"
    frame = extract_tb(traceback)[-1]
    assert frame.name == "charge" and str(frame.line).startswith("raise Declined(")
    assert traceback is not None and traceback.tb_frame.f_locals == {}


class Hostile(Exception):
    def __str__(self) -> str:
        raise RuntimeError


def test_unusual_exceptions_can_be_copied_and_formatted() -> None:
    cycle = ValueError("cycle")
    cycle.__context__ = cycle
    crowd = BaseExceptionGroup("crowd", [ExceptionGroup("", [cycle]) for _ in range(50)])
    decoding = UnicodeDecodeError("utf-8", b"\xff", 0, 1, "invalid")
    for error in (
        Hostile(),
        cycle,
        crowd,
        decoding,
        OSError(2, "gone"),
        SyntaxError(),
        MemoryError(),
    ):
        copy = from_chain(to_chain(error))
        assert type(error).__name__ in "".join(format_exception(copy))
        assert str(copy) == to_chain(error)[0]["message"]
        assert type(copy) is type(from_chain(to_chain(error)))


def test_record_without_a_handler_passes_a_logger(monkeypatch: pytest.MonkeyPatch) -> None:
    """Sentry's SDK replaces this method instead of adding a handler."""
    records: list[logging.LogRecord] = []
    monkeypatch.setattr(logging.Logger, "callHandlers", lambda _, record: records.append(record))
    monkeypatch.setattr(logging.Logger, "hasHandlers", lambda _: False)
    log.report("error", "mesh.crash", "no tea")
    assert [record.msg for record in records] == ["no tea"]
