"""The values that `Workflow.await` and `Workflow.status` return for a record."""

from typing import Any, Final

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.workflows.rules import record as states
from meshrt.durable.workflows.rules.record import PUBLIC_STATES, Address, Record, short_name
from meshrt.values import Err, Ok, Variant, workflow_error, workflow_state
from meshrt.values.panic import Panic
from meshrt.values.structs.workflows import Run, RunStatus

TIMED_OUT: Final = Err(workflow_error.Timeout)

_NOT_FOUND: Final = Err(workflow_error.NotFound)

STATES: Final[dict[str, Variant]] = {
    states.QUEUED: workflow_state.Queued,
    states.RUNNING: workflow_state.Running,
    states.WAITING: workflow_state.Waiting,
    states.BLOCKED: workflow_state.Blocked,
    states.COMPLETED: workflow_state.Completed,
    states.CANCELLED: workflow_state.Cancelled,
}
"""The `RunState` for each value of `PUBLIC_STATES`."""


def result_of(run: Run, record: Record | None) -> Any:
    """Return the result of a settled run. Panics if it does not have the type of `run`."""
    if record is None:
        return _NOT_FOUND
    if record.state == states.BLOCKED:
        return Err(workflow_error.Blocked(record.error))
    if record.state == states.CANCELLED:
        return Err(workflow_error.Cancelled)
    assert record.result is not None
    try:
        if (type_ := record.start.result_type) != run.type:
            raise UnreadableState(f"it has the type {type_} instead of {run.type}")
        return Ok(decode_term(record.result.data))
    except UnreadableState as error:
        raise Panic(f"the result of the run `{run.id}` cannot be read: {error}") from None


def status_of(record: Record | None) -> Any:
    """Return the status of a run."""
    if record is None:
        return _NOT_FOUND
    state = STATES[PUBLIC_STATES[record.state]]
    operation = str(record.shown_operation or "")
    child = record.awaited_child if record.state == states.WAITING else None
    error = awaited_child_note(child) if child else record.error
    return Ok(RunStatus(state, operation, error, record.attempts, record.is_failed))


def awaited_child_note(child: Address) -> str:
    """Explain the wait of a run for a cancelled child, and the ways to end it."""
    return (
        f"The run continues when its child `{child.id}` of {short_name(child.type)} has finished. "
        "A child that has passed `Workflow.commit()` is not cancelled. Resume or cancel the child "
        "if it is blocked, and deploy its workflow if no program has it. If it was deleted, cancel "
        "this run again. `meshc workflows cancel --force` finishes the child, or else this run "
        "without the wait and its compensations."
    )
