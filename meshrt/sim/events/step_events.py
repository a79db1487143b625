"""Trace events, boundaries and `Sim.repeat` for steps, and trace events for runs that move.

A crash rarely repeats a late step of a workflow, because the earlier events attract a seed's few
crashes. `Sim.repeat` disturbs nothing else, so a plan can have many. `keeps_result` rejects the
step's result, and the attempt releases the run, as it does when it loses its lease.
"""

from typing import TYPE_CHECKING, Final

from meshrt.sim import patches
from meshrt.sim.boundaries import reach_in_process
from meshrt.sim.events.recording import current_subject, run_text, show
from meshrt.sim.kernel import Incarnation, on_kill, sim
from meshrt.values.preemption_marks import preemptible_passthrough

if TYPE_CHECKING:
    from meshrt.durable.workflows.engine.instrument import Arguments, StepCall
    from meshrt.durable.workflows.engine.step_context import StepContext
    from meshrt.durable.workflows.registry import Step
    from meshrt.durable.workflows.rules.record import Address
    from meshrt.process.api import Process

# The incarnation that has last executed each run.
_executors: Final[dict[str, Incarnation]] = {}

# For each run whose journal lacks the outcome of a step, the step's incarnation and its call.
_unrecorded: Final[dict[str, tuple[Incarnation, str]]] = {}

# The attempts that `Sim.repeat` has struck.
_discarded: Final[set[StepContext]] = set()


def outcomes_committed(run: str) -> None:
    """Note that the journal of `run` has the outcomes of its steps so far."""
    _unrecorded.pop(run, None)


@on_kill
def _trace_unrecorded_outcomes(incarnation: Incarnation) -> None:
    for run, (executor, call) in _unrecorded.items():
        if executor is incarnation:
            text = f"step {call} has returned, but the journal does not have its outcome"
            sim.record(incarnation.name, "lost", text, subject=run)


@preemptible_passthrough
def _trace_step(
    me: Process, step: Step, context: StepContext, arguments: Arguments, call: StepCall
) -> StepCall:
    from meshrt.process.core.reason import ExitSignal

    name = step.name.removeprefix("Main.")
    incarnation = sim.running
    machine = incarnation.machine
    yield from reach_in_process(me, f"before step {name}")
    run = run_text(context.run) or current_subject()
    title = f"{name}({show(arguments)})"
    attempt = f"attempt {context.attempt}, " if context.attempt else ""
    text = f"step {title} [{attempt}idempotency key {context.key.text}]"
    start = sim.record_start(machine.name, "step", f"{text} starts", subject=run)
    try:
        result = yield from call
    except (Exception, ExitSignal) as failure:
        reason = failure.reason.text if isinstance(failure, ExitSignal) else failure
        sim.record(machine.name, "failure", f"{text} fails: {reason}", subject=run, start=start)
        raise
    sim.record(machine.name, "step", f"{text} returns {show((result,))}", subject=run, start=start)
    if context.attempt:
        _unrecorded[run] = incarnation, title
    earlier_repeats = machine.repeats
    yield from reach_in_process(me, f"after step {name}")
    # A repeat that was aimed at this event must not wait for a later step.
    is_aimed = machine.repeats > earlier_repeats
    if machine.repeats and (is_aimed or (context.attempt and not step.policy.may_run_forever)):
        machine.repeats -= 1
        _discarded.add(context.outermost or context)
    return result


@patches.each_copy("meshrt.durable.workflows.engine.instrument")
def _observe_runs(_module: object) -> None:
    from meshrt.durable.workflows.engine.instrument import INSTRUMENTS, WorkflowInstrument

    class Recorder(WorkflowInstrument):
        def run_assigned(self, address: Address) -> None:
            run = run_text(address)
            previous = _executors.get(run, sim.running)
            _executors[run] = sim.running
            if previous is not sim.running:
                text = f"resumes {run} from its journal. It last ran on {previous.name}"
                sim.record(sim.running.name, "run", text, subject=run)

        step_called = staticmethod(_trace_step)

        def keeps_result(self, step: Step, context: StepContext, arguments: Arguments) -> bool:
            if context not in _discarded or step.policy.may_run_forever:
                return True
            sim.coverage.struck["repeat"] += 1
            call = f"{step.name.removeprefix('Main.')}({show(arguments)})"
            text = f"the result of step {call} is lost, so the step will run again"
            sim.record(sim.running.name, "lost", text, subject=run_text(context.run))
            # The runtime does the same if it is evicted just before the step returns.
            return False

    INSTRUMENTS.append(Recorder())
