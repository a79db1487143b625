"""The executor: the process that runs the attempts of one run on this node.

It does not move with the shard of the run's record, so a rebalance interrupts no step. It exits
when the run waits. Only if a replay would be long, it stays for a while, in case the wait is short.
"""

from collections import deque
from collections.abc import Callable, Generator
from contextlib import suppress
from time import monotonic
from typing import Any, Final

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.entities.interface.runtime import Driver
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.client import Stopped
from meshrt.durable.workflows.engine import logs
from meshrt.durable.workflows.engine.attempt import SHUTDOWN_TIMEOUT, Assignment, Attempt
from meshrt.durable.workflows.engine.execution import Execution, located
from meshrt.durable.workflows.engine.instrument import INSTRUMENTS
from meshrt.durable.workflows.engine.patches import patch_history_of
from meshrt.durable.workflows.registry import WORKFLOWS, Step
from meshrt.durable.workflows.rules.journal import Entry, Mismatch
from meshrt.durable.workflows.rules.record import FORCED, Address, Record
from meshrt.durable.workflows.storage import journals
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.values.preemption_marks import preemptible_passthrough

# The length of a journal from which an executor outlasts a wait, and its seconds for each entry.
# A run thus spends a small, bounded part of its time on replays.
_LINGER_LENGTH: Final = 16
_LINGER_PER_ENTRY: Final = 0.05

_MAX_LINGERING: Final = 1000

# The executors that wait for an assignment, the oldest first.
_lingering: Final[dict[Executor, None]] = per_run({})


class Executor:
    """The process for the run at `address`. `on_exit()` is called when it has exited.

    Attributes:
        process: The process.
    """

    def __init__(self, driver: Driver, address: Address, on_exit: Callable[[], object]) -> None:
        self._driver = driver
        self._address = address
        self._on_exit = on_exit
        self._assignments: deque[Assignment] = deque()
        self._attempt: Attempt | None = None
        self._spawn()

    def _spawn(self) -> None:
        self.process = spawn(self._serve)
        logs.label(self.process, self._address)
        self.process.at_exit(self._after_exit)

    def assign(self, assignment: Assignment) -> None:
        """Execute an attempt after the earlier ones, which the record has given up."""
        self._assignments.append(assignment)
        self.dismiss()

    def dismiss(self) -> None:
        """Stop waiting for an assignment."""
        self.process.resume(self, None)

    @property
    def step(self) -> Step | None:
        """The step that the current attempt has reached last, or None."""
        attempt = self._attempt
        return None if attempt is None or attempt.is_over else attempt.last_step

    def watch(self) -> None:
        """Apply `Attempt.watch` to the current attempt."""
        if self._attempt is not None and not self._attempt.is_over:
            self._attempt.watch(self.process)

    def stop_step(self) -> bool:
        """Kill the running step, and hand its run back. Return whether a step will run again."""
        process = None if self._attempt is None else self._attempt.step_process
        if process is not None:
            process.interrupt(SHUTDOWN_TIMEOUT)
        return process is not None and self.step is not None and self.step.policy.is_repeatable

    @preemptible_passthrough
    def _serve(self, me: Process) -> Generator[Any, Any]:
        if (attempt := self._attempt) is not None and not attempt.is_over:
            # The previous process was killed.
            with suppress(Stopped):
                if attempt.is_forced:
                    yield from attempt.finish_forced(me)
                yield from attempt.fail(me, "the process of its body was killed")
            attempt.close()
        while self._assignments:
            assignment = self._assignments.popleft()
            attempt = self._attempt = Attempt(self._driver, self._address, assignment, self._linger)
            with suppress(Stopped):
                yield from self._execute(me, attempt, assignment.input)
            attempt.close()

    def _after_exit(self, _process: Process) -> None:
        attempt = self._attempt
        has_work = self._assignments or (attempt is not None and not attempt.is_over)
        if has_work and not (scheduler.stopping or scheduler.exiting or self._driver.is_stopped):
            self._spawn()
            return
        if attempt is not None:
            attempt.close()
        for assignment in self._assignments:
            assignment.slot.release()
        # The attempt refers to this executor, and the collector of cycles runs only rarely.
        self._attempt = None
        self._on_exit()

    @preemptible_passthrough
    def _execute(self, me: Process, attempt: Attempt, input: Entry | None) -> Generator[Any, Any]:
        (type_, id_) = self._address
        record = attempt.record
        for instrument in INSTRUMENTS:
            instrument.trace_received(me, record.trace)
        if record.cancellation == FORCED:
            yield from attempt.finish_forced(me)
        if record.awaited_child and record.is_stopping_children:
            # A replay for each child would take quadratic time.
            yield from attempt.await_all_children(me)
        workflow = WORKFLOWS[type_]
        try:
            entries = [input] if input else (yield from self._read_journal(me, record))
        except UnreadableState as error:
            yield from attempt.refuse(me, f"the journal cannot be read: {error}")
            return
        history = yield from patch_history_of(me, self._driver, workflow, record, entries)
        execution = Execution(workflow, id_, record, entries, attempt, history)
        del entries
        try:
            yield from execution.run(me)
        except Mismatch as mismatch:
            text = located(str(mismatch), mismatch, workflow)
            text += ". It resumes when a build that can replay it joins"
            if record.version not in ("", workflow.version.digest):
                text += f", such as the one with version {record.version} of the workflow"
            yield from attempt.refuse(me, text)

    def _read_journal(self, me: Process, record: Record) -> Generator[Any, Any, list[Entry]]:
        """Return the entries of a run's journal. Raises `UnreadableState`."""
        if record.input:
            return [Entry.decode(record.input)]
        reader = journals.JournalReader((self._address.type, encode_key(self._address.id)), record)
        while reader.rest.limit:
            reader.add((yield from journals.read(me, self._driver, reader.rest)))
        return reader.entries

    def _linger(self, me: Process, length: int) -> Generator[Any, Any, Assignment | None]:
        """Return the next assignment, if it arrives soon and continues the suspended attempt."""
        if not self._assignments and length >= _LINGER_LENGTH and not self._driver.is_draining:
            if len(_lingering) >= _MAX_LINGERING:
                oldest = next(iter(_lingering))
                del _lingering[oldest]
                oldest.dismiss()
            due = monotonic() + length * _LINGER_PER_ENTRY
            timer = scheduler.timers.start(due, lambda _timer: self.dismiss())
            _lingering[self] = None
            me.awaiting = self
            try:
                yield
            finally:
                _lingering.pop(self, None)
                scheduler.timers.cancel(timer)
        assert self._attempt is not None
        if self._assignments and self._attempt.continues_with(self._assignments[0].record):
            return self._assignments.popleft()
        return None
