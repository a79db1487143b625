"""Transaction steps in Python code. `meshrt.sql.step_results` has the protocol."""

import pickle
from base64 import b64decode, b64encode
from collections.abc import Callable, Collection, Sequence
from inspect import iscoroutine
from io import BytesIO
from typing import Any, Final
from zoneinfo import ZoneInfo

from meshrt.process.behaviours.running_step import step_of
from meshrt.process.behaviours.step_key import KeyRefused, StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.python.calls.callers import Caller, acting_for
from meshrt.python.errors import Mismatch
from meshrt.python.hosting.inbound_calls import in_process, in_process_async, stopped_attempt
from meshrt.python.steps.databases import SERVER_DIALECTS, Steps, database_of, resolve
from meshrt.sql.step_results import run_once

# The classes that a result may contain besides the built-in ones. Their constructors have no
# effect, so a changed row cannot run code.
_CLASSES: Final = {
    "datetime": ("date", "datetime", "time", "timedelta", "timezone"),
    "decimal": ("Decimal",),
    "uuid": ("UUID",),
    "zoneinfo": ("ZoneInfo",),
}


class _Pickler(pickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        return (ZoneInfo, (value.key,)) if isinstance(value, ZoneInfo) else NotImplemented


class _Unpickler(pickle.Unpickler):
    def find_class(self, module: str, name: str) -> Any:
        if name not in _CLASSES.get(module, ()):
            raise pickle.UnpicklingError(f"found `{module}.{name}`")
        return super().find_class(module, name)


def _decode(text: str) -> Any:
    return _Unpickler(BytesIO(b64decode(text))).load()


def _encode(value: object) -> str:
    """Serialize a result. Raises `Mismatch` unless `_decode` accepts it."""
    buffer = BytesIO()
    try:
        _Pickler(buffer, protocol=5).dump(value)
        _decode(text := b64encode(buffer.getvalue()).decode())
    except Exception as error:
        raise Mismatch(
            f"the result of the transaction cannot be recorded: {error}. Return built-in values, "
            "`Decimal`, `UUID` or the types of `datetime`, such as a primary key"
        ) from None
    return text


def transact(
    connection: object,
    function: Callable[[], Any],
    key: StepKey,
    caller: Caller,
    *,
    is_async: bool,
) -> Steps[Any]:
    """Implement `Step.transaction` and `Step.atransaction`."""
    alternative = "`transaction`" if is_async else "`atransaction`"
    database = database_of(connection, is_async=is_async, alternative=alternative)
    if database.dialect not in (*SERVER_DIALECTS, "sqlite"):
        raise Mismatch(f"expected a connection to PostgreSQL or SQLite, not to {database.dialect}")

    def body() -> Steps[str]:
        result = function()
        if iscoroutine(result) and not is_async:
            result.close()
            raise Mismatch("the function is async, so use `atransaction` and an async connection")
        if is_async:
            result = yield from resolve(result)
        yield from database.flush()
        if caller.is_over():
            # A thread outlives its attempt, and the run may have continued without these changes.
            raise stopped_attempt()
        return _encode(result)

    def find_pending(keys: Sequence[str]) -> Steps[Collection[str]]:
        if caller.is_here:
            return set(Suspending(_pending)(*keys))
        call = in_process_async if is_async else in_process
        with acting_for(caller):
            pending: Collection[str] = yield from resolve(call(set, Suspending(_pending), *keys))
        return pending

    try:
        return _decode((yield from run_once(database, key, body, find_pending)))
    except KeyRefused as refusal:
        caller.block(refusal.message)
        raise


def _pending(me: Process, *keys: str) -> Steps[tuple[str, ...]]:
    if (step := step_of(me)) is None:
        raise stopped_attempt()
    return step.pending_keys(me, keys)
