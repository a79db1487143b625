"""Transactions on a connection that is checked out from a pool."""

from typing import Any
lazy from collections.abc import Callable

from meshrt.process.core.suspending import Suspending, call
from meshrt.values import Err
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Pool
lazy from meshrt.sql.execute import Running


@preemptible_in_callback
def in_transaction(me: Process, pool: Pool, function: Callable[..., Any]) -> Running:
    """Check out a connection, call `function` with it in a transaction, and return the result."""
    checkout: Any = yield from pool.checkout(me)
    if checkout.__class__ is Err:
        return checkout
    body_results: list[Any] = []

    @preemptible_in_callback
    def body(me: Process, connection: Any) -> Running:
        result = yield from call(me, function, connection)
        body_results.append(result)
        return result

    result = yield from checkout._0.transact(me, Suspending(body))
    yield from pool.checkin(me, checkout._0)
    if result.__class__ is Err and body_results and body_results[0].__class__ is not Err:
        return Err("transaction: COMMIT failed")
    return result
