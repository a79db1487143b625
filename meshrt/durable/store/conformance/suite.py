"""The list of all checks, and their execution."""

import os
from collections.abc import Awaitable, Callable
from contextlib import aclosing
from traceback import extract_tb
from typing import Final

import trio

from meshrt.durable.store.conformance import (
    commits,
    holds,
    journals,
    members,
    messages,
    pages,
    races,
    repairs,
    runs,
    schemas,
    states,
    views,
)
from meshrt.durable.store.conformance.checking import Violation
from meshrt.durable.store.conformance.nodes import Nodes
from meshrt.durable.store.conformance.scratch import FileScratch, Scratch
from meshrt.durable.store.interface import StoreError, StoreFailure
from meshrt.durable.store.opening import postgres_url
from meshrt.sql.postgres.lazy_open import NOT_INSTALLED

Check = Callable[[Nodes], Awaitable[None]]

CHECKS: Final[dict[str, Check]] = {
    name.removeprefix("check_"): function
    for module in (
        members,
        commits,
        states,
        messages,
        holds,
        journals,
        pages,
        runs,
        repairs,
        schemas,
        views,
        races,
    )
    for name, function in vars(module).items()
    if name.startswith("check_")
}
"""The checks by name. The first needs a database without tables, and creates them."""

TIMEOUT: Final = 300.0
"""The duration of one check of `meshc store check`.

Limit (store, seconds): The check fails.
"""


def scratch_for(setting: str) -> Scratch:
    """Return a scratch space on the engine of a valid `MESH_STORE` value. Raises `StoreFailure`."""
    if postgres_url(setting) is None:
        return FileScratch(setting.partition(":")[2])
    try:
        from meshrt.durable.store.conformance.server_scratch import ServerScratch
    except ImportError:
        raise StoreFailure(NOT_INSTALLED) from None
    return ServerScratch(setting)


async def failure_of(check: Check, scratch: Scratch) -> str | None:
    """Run a check. Return the reason and the place of its failure, or None if it passes."""
    try:
        with trio.move_on_after(TIMEOUT):
            async with aclosing(Nodes(scratch.connect)) as nodes:
                await check(nodes)
            return None
        return f"expected a result within {TIMEOUT:.0f} s, found none"
    except Exception as error:
        # A result of the wrong shape causes any kind of exception.
        file = check.__code__.co_filename
        line = [frame.lineno for frame in extract_tb(error.__traceback__) if frame.filename == file]
        return f"{_reason(error)} ({os.path.basename(file)}:{line[-1] if line else 1})"


def _reason(error: BaseException) -> str:
    if isinstance(error, BaseExceptionGroup):
        return _reason(error.exceptions[0])
    if isinstance(error, Violation):
        return str(error)
    if isinstance(error, StoreError):
        return f"expected a result, found the error: {error}"
    return f"expected a result of another form, found {type(error).__name__}: {error}"
