"""Trace events, boundaries and `Sim.repeat` for steps, and trace events for runs that move."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.boundaries import reach_in_process
from meshrt.sim.events.recording import RUNS, current_subject, entity_text, show
from meshrt.sim.kernel import Incarnation, on_kill, sim
from meshrt.values.preemption_marks import preemptible_passthrough

# The number of the latest attempt, by idempotency key.
_attempts: Final[dict[str, int]] = {}

# The incarnation that has last executed each run.
_executors: Final[dict[str, Incarnation]] = {}

# For each run whose journal lacks the outcome of a step, the step's incarnation and its call.
_unrecorded: Final[dict[str, tuple[Incarnation, str]]] = {}

# The idempotency keys of the steps whose latest attempt `Sim.repeat` has struck.
_discarded: Final[set[str]] = set()


def outcomes_committed(run: str) -> None:
    """Note that the journal of `run` has the outcomes of its steps so far."""
    _unrecorded.pop(run, None)


@on_kill
def _trace_unrecorded_outcomes(incarnation: Incarnation) -> None:
    for run, (executor, call) in _unrecorded.items():
        if executor is incarnation:
            text = f"step {call} has returned, but the journal does not have its outcome"
            sim.record(incarnation.name, "lost", text, subject=run)


@patches.each_copy("meshrt.workflows.steps")
def _trace_steps(module: Any) -> None:
    @preemptible_passthrough
    def invoke(me: Any, step: Any, context: Any, arguments: Any) -> Generator[Any, Any, Any]:
        name, key, machine = step.name.removeprefix("Main."), context.idempotency_key, sim.running
        yield from reach_in_process(me, f"before step {name}")
        run, call = (
            RUNS.get(key.partition("-")[0]) or current_subject(),
            f"{name}({show(arguments)})",
        )
        attempt = f"attempt {_attempts[key]}, " if key in _attempts else ""
        text = f"step {call} [{attempt}idempotency key {key}]"
        start = sim.record_start(machine.name, "step", f"{text} starts", subject=run)
        try:
            result = yield from real(me, step, context, arguments)
        except (Exception, ExitSignal) as failure:
            reason = failure.reason.text if isinstance(failure, ExitSignal) else failure
            sim.record(machine.name, "failure", f"{text} fails: {reason}", subject=run, start=start)
            raise
        text += f" returns {show((result,))}"
        sim.record(machine.name, "step", text, subject=run, start=start)
        if attempt:
            _unrecorded[run] = machine, call
        earlier_repeats = machine.machine.repeats
        yield from reach_in_process(me, f"after step {name}")
        # A repeat that was aimed at this event must not wait for a later step.
        is_aimed = machine.machine.repeats > earlier_repeats
        if machine.machine.repeats and (is_aimed or (attempt and step.failover is None)):
            machine.machine.repeats -= 1
            # The key of a nested step starts with that of the step that the run has called.
            _discarded.add("-".join(key.split("-")[:2]))
        return result

    from meshrt.process.core.reason import ExitSignal

    real = patches.replace(module, "_invoke", invoke)


@patches.each_copy("meshrt.workflows.attempt")
def _trace_attempts(module: Any) -> None:
    def name_of(attempt: Any) -> str:
        type_, id_ = attempt._address
        return entity_text(type_, module.encode_key(id_))

    def adopt(attempt: Any, assignment: object) -> None:
        plain_adopt(attempt, assignment)
        run = RUNS[str(attempt.record.uid)] = name_of(attempt)
        previous, _executors[run] = _executors.get(run, sim.running), sim.running
        if previous is not sim.running:
            text = f"resumes {run} from its journal. It last ran on {previous.name}"
            sim.record(sim.running.name, "run", text, subject=run)

    def run_step(attempt: Any, me: Any, step: Any, arguments: Any) -> Generator[Any, Any, Any]:
        key = f"{attempt.record.uid}-{attempt._position}"
        _attempts[key] = attempt._failures + attempt._crashes + 1
        _discarded.discard(key)
        outcome = yield from plain_run_step(attempt, me, step, arguments)
        if key in _discarded and step.failover is None and outcome.__class__ is module.Ok:
            sim.coverage.struck["repeat"] += 1
            call = f"{step.name.removeprefix('Main.')}({show(arguments)})"
            text = f"the result of step {call} is lost, so the step will run again"
            sim.record(sim.running.name, "lost", text, subject=name_of(attempt))
            # The runtime does the same if its lease expires just before the step returns.
            yield from attempt.release(me)
        return outcome

    plain_adopt = patches.replace(module.Attempt, "_adopt", adopt)
    plain_run_step = patches.replace(module.Attempt, "_run_step", run_step)
