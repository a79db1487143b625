"""The implementation of the `Workflow` module, whose docstrings describe these functions.

A request to a run takes one of three paths. A body records it as an operation, an entity's handler
stores it with its turn, and any other process sends it and waits for the commit. Only the
last path has a timeout.
"""

from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from typing import Any, NoReturn

from meshrt.cluster.clients.client.current import Client, current_client
from meshrt.cluster.terms.digest import is_same_content
from meshrt.cluster.wire.statuses import INCOMPATIBLE, MATCH_BUILDS, REFUSED, REUSED_RUN_ID
from meshrt.durable.entities.interface.runtime import CallFailed, current_driver, encode_name
from meshrt.durable.entities.interface.turns import turn_of
from meshrt.durable.store.interface import Message, encode_key
from meshrt.durable.workflows import client
from meshrt.durable.workflows.engine import outcomes, steps
from meshrt.durable.workflows.engine.execution import EXECUTIONS, StepFailed, current_execution
from meshrt.durable.workflows.operations import gateway
from meshrt.durable.workflows.registry import Workflow
from meshrt.durable.workflows.rules.journal import ANY_ARGUMENTS, encode_duration, serialize_value
from meshrt.durable.workflows.rules.options import set_options
from meshrt.durable.workflows.rules.record import RETRYING, WAITING, Address, Record, signal_name
from meshrt.durable.workflows.rules.requests import (
    CancelRun,
    Change,
    ReadStatus,
    ResumeRun,
    SignalRun,
    StartRun,
)
from meshrt.durable.workflows.storage.results import with_result
from meshrt.library.run_options import number_problem
from meshrt.process.behaviours.call_failure import catch_failed_call
from meshrt.process.behaviours.step_key import KeyRefused
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system import log
from meshrt.values.collections.map import Map
from meshrt.values.panic import Panic, RetryRequested
from meshrt.values.structs.workflows import Run, Signal

Later = Generator[Any, Any, Any]

OnTimeout = Callable[[CallFailed], Any]
"""A function that returns the outcome for a request that has not been answered in time."""


# Requests to runs.


def handle(id: str, workflow: Workflow) -> Run:
    """Implement `Workflow.handle`."""
    return Run(workflow.name, id, workflow.result_type)


def start(
    me: Process,
    id: str,
    workflow: Workflow,
    *arguments: Any,
    priority: int | None = None,
    delay: int = 0,
    tags: Map | None = None,
    seconds: float = client.TIMEOUT,
    keep: Callable[[Message], None] | None = None,
) -> Later:
    """Implement `Workflow.start`. With `keep`, pass it the start as a cast, and send nothing."""
    run = handle(id, workflow)
    address = _address(run)
    data = serialize_value(arguments, "the arguments")
    request = StartRun(workflow.parameters, run.type, data)
    set_options(request, priority, delay, () if tags is None else tags.pairs())
    if (execution := EXECUTIONS.get(me)) is not None:
        yield from execution.start(me, address, request)
    else:
        if (context := steps.current_context()) is not None:
            request.starter = context.starter
        if keep is None:
            yield from _send(me, address, request, seconds)
        else:
            keep(client.message_to(address, request))
    return run


def signal(me: Process, run: Run, signal: Signal, value: Any, id: str | None = None) -> Later:
    """Implement `Workflow.signal`."""
    yield from _signal(me, run, signal, value, id)


def try_signal(
    me: Process, run: Run, signal: Signal, value: Any, id: str | None = None
) -> Generator[Any, Any, bool]:
    """Implement `Workflow.try_signal`."""
    if turn_of(me) is not None:
        raise Panic(
            "`Workflow.try_signal` has no result in a handler of an entity, which sends signals "
            "after it has returned. Use `Workflow.signal`, or send the signal from the caller"
        )
    return (yield from _signal(me, run, signal, value, id)) is None


def _signal(me: Process, run: Run, signal: Signal, value: Any, id: str | None) -> Later:
    _check_name(signal.text, "name of the signal")
    name = signal_name(signal.text, signal.type)
    data = serialize_value(value, "the signal")
    request_id = None if id is None else encode_name(id, "id")
    if (execution := EXECUTIONS.get(me)) is not None:
        return execution.signal(me, _address(run), name, data, request_id)
    if id is not None and turn_of(me) is not None:
        raise Panic("a signal from an entity takes effect exactly once, so remove its `id:`")
    return _send(me, _address(run), SignalRun(name, data), client.TIMEOUT, request_id)


def try_cancel(me: Process, run: Run) -> Generator[Any, Any, bool]:
    """Implement `Workflow.try_cancel`."""
    if turn_of(me) is not None:
        raise Panic(
            "`Workflow.try_cancel` has no result in a handler of an entity, which cancels runs "
            "after it has returned. Use `Workflow.cancel`, or cancel the run from the caller"
        )
    return (yield from cancel(me, run)) is None


def cancel(me: Process, run: Run) -> Later:
    """Implement `Workflow.cancel`, and return the reply to `CancelRun`."""
    if (execution := EXECUTIONS.get(me)) is not None:
        return execution.cancel(me, _address(run))
    return _send(me, _address(run), CancelRun(), client.TIMEOUT)


def resume(me: Process, run: Run) -> Later:
    """Implement `Workflow.resume`."""
    return _send(me, _address(run), ResumeRun(), client.TIMEOUT)


def _send(
    me: Process, address: Address, request: Change, seconds: float, id: bytes | None = None
) -> Generator[Any, Any, object]:
    if (cluster := current_client()) is not None:
        return (yield from gateway.change_run(me, cluster, address, request, id, seconds))
    if (turn := turn_of(me)) is not None:
        client.cast(turn, address, request)
        return None
    driver = current_driver()
    send = partial(client.send, me, driver, address, request, seconds, id)
    return (yield from client.to_existing(me, driver, address, send, seconds))


def timed_out(_failure: CallFailed) -> Any:
    """Return `Err(Timeout)`. This is the `OnTimeout` of Mesh code."""
    return outcomes.TIMED_OUT


def status(me: Process, run: Run, on_timeout: OnTimeout = timed_out) -> Later:
    """Implement `Workflow.status`."""
    address = readable_address(me, run)
    if (execution := EXECUTIONS.get(me)) is not None:
        return (yield from execution.status(me, run))
    try:
        record = yield from _read_status(me, address)
    except CallFailed as failure:
        if not failure.is_transient:
            raise
        return on_timeout(failure)
    return outcomes.status_of(record)


def _read_status(me: Process, address: Address) -> Generator[Any, Any, Record | None]:
    if (cluster := current_client()) is not None:
        return gateway.read_run(me, cluster, address, None)
    return client.read_record(me, current_driver(), address, ReadStatus())


def check_arguments(me: Process, run: Run, digest: bytes) -> Generator[Any, Any]:
    """Fail like a conflicting start if the run exists, and its arguments have another digest."""
    address = _address(run)
    record = yield from _read_status(me, address)
    if record is not None and not is_same_content(record.start.digest, digest):
        text = f"the run `{run.id}` exists, and {REUSED_RUN_ID}"
        raise client.call_failure(address.type, StartRun.TAG, REFUSED, text)


def await_run(me: Process, run: Run, ms: int, on_timeout: OnTimeout = timed_out) -> Later:
    """Implement `Workflow.await`."""
    address = readable_address(me, run)
    if (execution := EXECUTIONS.get(me)) is not None:
        return (yield from execution.await_run(me, run, ms))
    if (cluster := current_client()) is not None:
        return (yield from _await_as_client(me, cluster, run, ms, on_timeout))
    driver = current_driver()
    try:
        record = yield from client.await_record(me, driver, address, ms)
    except TimeoutError:
        if TEST_MODE.is_active:
            yield from _explain_timeout(me, run, ms)
        return outcomes.TIMED_OUT
    try:
        record = yield from with_result(me, driver, address, record)
    except CallFailed as failure:
        if not failure.is_transient:
            raise
        return on_timeout(failure)
    return outcomes.result_of(run, record)


def _await_as_client(
    me: Process, cluster: Client, run: Run, ms: int, on_timeout: OnTimeout
) -> Later:
    try:
        record = yield from gateway.read_run(me, cluster, _address(run), ms)
    except CallFailed as failure:
        if not failure.is_transient:
            raise
        return on_timeout(failure)
    try:
        return outcomes.result_of(run, record)
    except Panic as failure:
        text = f"{failure.message}. {MATCH_BUILDS}"
        raise client.call_failure(_address(run).type, "await", INCOMPATIBLE, text) from None


def _explain_timeout(me: Process, run: Run, ms: int) -> Generator[Any, Any]:
    """Warn if an `await` has timed out only because the clock of a test stands still."""
    driver = current_driver()
    with suppress(CallFailed):
        record = yield from client.read_record(me, driver, _address(run), ReadStatus())
        is_waiting = record is not None and record.state in (WAITING, RETRYING)
        if record and is_waiting and (delay := record.due - driver.clock.wall()) <= ms:
            operation = record.shown_operation or "delay:"
            text = (
                f"`Workflow.await` timed out, because the run `{run.id}` waits for {delay} ms at "
                f"`{operation}`. In a test, only `Entity.advance` moves its clock, or "
                "`mesh.advance` in Python"
            )
            log.write("warning", text, logger="mesh.workflows")


def readable_address(me: Process, run: Run) -> Address:
    """Return the address of a run. Panics if the running handler has only just started it."""
    address = _address(run)
    turn = turn_of(me)
    if turn is not None and turn.has_cast((address.type, encode_key(address.id)), StartRun.TAG):
        raise Panic(
            f"the run `{address.id}` starts only after this handler has returned. Return the "
            "run, and wait for it in the caller"
        )
    return address


def _address(run: Run) -> Address:
    _check_name(run.id, "id of the run")
    return client.address_of(run)


def _check_name(name: str, description: str) -> None:
    """Panic unless a record and a journal can store `name`."""
    encode_name(name, description)
    serialize_value(name, f"the {description}")


# The operations of a body.


def receive(me: Process, signal: Signal, ms: int) -> Later:
    """Implement `Workflow.receive`."""
    _check_name(signal.text, "name of the signal")
    return current_execution("Workflow.receive").receive(me, signal, ms)


def sleep(me: Process, ms: int) -> Later:
    """Implement `Workflow.sleep`."""
    return current_execution("Workflow.sleep").sleep(me, ms)


def now(me: Process) -> Later:
    """Implement `Workflow.now`."""
    return current_execution("Workflow.now").now(me)


def patched(me: Process, name: str) -> Later:
    """Implement `Workflow.patched`."""
    _check_name(name, "name of the patch")
    return current_execution("Workflow.patched").patched(me, name)


def deprecate_patch(me: Process, name: str) -> Later:
    """Implement `Workflow.deprecate_patch`."""
    _check_name(name, "name of the patch")
    return current_execution("Workflow.deprecate_patch").patched(me, name, is_deprecated=True)


def accept_arguments(me: Process, function: Callable[[], Any]) -> Later:
    """Implement `Workflow.accept_arguments`."""
    return current_execution("Workflow.accept_arguments").accept(me, ANY_ARGUMENTS, function)


def accept_duration(me: Process, old_ms: int, function: Callable[[], Any]) -> Later:
    """Implement `Workflow.accept_duration`."""
    execution = current_execution("Workflow.accept_duration")
    return execution.accept(me, encode_duration(old_ms), function)


def on_failure(compensation: Callable[[], Any]) -> None:
    """Implement `Workflow.on_failure`."""
    current_execution("Workflow.on_failure").on_failure(compensation)


def commit(me: Process) -> Later:
    """Implement `Workflow.commit`."""
    return current_execution("Workflow.commit").commit(me)


def attempt(me: Process, function: Callable[[], Any]) -> Later:
    """Implement `Workflow.attempt`."""
    current_execution("Workflow.attempt")
    return catch_failed_call(me, function, StepFailed, lambda failure: failure.error)


# The functions of a step.


def run_id() -> str:
    """Implement `Workflow.id`."""
    if (execution := EXECUTIONS.get(scheduler.running)) is not None:
        return execution.id
    context = steps.current_context()
    if context is None or context.run is None:
        raise Panic(
            "`Workflow.id` can be used only in a workflow, or in a step that a workflow calls"
        )
    _, id_ = context.run
    return id_


def attempt_number() -> int:
    """Implement `Workflow.attempt_number`."""
    context = steps.current_context()
    if context is None:
        raise Panic("`Workflow.attempt_number` can be used only in a step")
    return context.outer_attempt


def idempotency_key(name: str | None = None) -> str:
    """Implement `Workflow.idempotency_key`."""
    context = steps.current_context()
    if context is None:
        raise Panic("`Workflow.idempotency_key` can be used only in a step")
    try:
        return context.key.read(name)
    except KeyRefused as refusal:
        context.block(refusal.message)
        raise


def retry(reason: str, delay: int | None = None) -> NoReturn:
    """Implement `Workflow.retry`."""
    if delay is not None and (problem := number_problem("delay", delay)):
        raise Panic(problem)
    raise RetryRequested(reason, delay)


def stub(step: Any, fake: Callable[..., Any]) -> None:
    """Implement `Test.stub`. `step` is a result of `define_step`."""
    steps.stub(step.mesh_step, fake)
