"""The events of processes, in the style of `trio.abc.Instrument`."""

from collections import deque
from collections.abc import Callable
from typing import Any, Final, Protocol

from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason
from meshrt.process.core.run_state import per_run

Work = tuple[Callable[..., Any], tuple[Any, ...]]
"""A function and its arguments."""


class ProcessInstrument(Protocol):
    """A listener in a higher layer. Each event returns `work`, or a wrapper to run instead."""

    def job_started(self, owner: Pid, work: Work) -> Work:
        """Handle the start of a job, whose function is a function value of Mesh."""

    def ask_started(self, caller: Pid, work: Work) -> Work:
        """Handle the start of `Process.ask`, whose function is a generator function."""

    def trio_call_started(self, process: Pid, work: Work) -> Work:
        """Handle the start of `Process.trio`, whose function is asynchronous."""

    def effect_held(self, process: Pid, work: Work) -> Work:
        """Handle an effect that a key or a turn performs later, when `process` releases it."""


INSTRUMENTS: Final[list[ProcessInstrument]] = per_run([])
"""The listeners of this run."""


class ProcessObserver[P: Pid](Protocol):
    """A listener for the life cycle of processes, and for messages that bypass `Process.send`.

    The type parameter is `Process`, whose module imports this one.
    """

    def mailbox_created(self, process: P) -> None:
        """Handle a new mailbox. The listener may replace it with an equal one of a subclass."""

    def batch_queued(self, process: P, messages: tuple[object, ...]) -> None:
        """Handle the messages that `send_all` has added to the mailbox."""

    def reply_sent(self, address: P, message: object, caller: P | None) -> None:
        """Handle a message for a reply address. `caller` is the local process that gets it."""

    def wrap_handoff(self, ready: Callable[[P], None]) -> Callable[[P], None]:
        """Wrap the function that resumes a process whose `resume_value` is a request or a reply.

        This is called once, because a service call is too fast to test for a listener.
        """

    def receive_timer_started(self, process: P, ms: int) -> None:
        """Handle the start of a `receive` with a timeout of `ms` milliseconds."""

    def receive_timed_out(self, process: P) -> None:
        """Handle the timeout of that `receive`."""

    def group_joined(self) -> None:
        """Handle the first membership of a process."""

    def publishing(self, group: str | tuple[str, str] | None) -> None:
        """Note that the next sends deliver a publication in `group`. None follows the last one."""

    def process_interrupted(self, process: P) -> None:
        """Handle an exit signal that terminates `process`, before it becomes `pending_exit`."""

    def terminate_failed(self, failure: Exception) -> None:
        """Handle a panic in a `terminate` clause, which the runtime does not report."""

    def process_exited(self, process: P, reason: Reason) -> None:
        """Handle an exit, while the process still has its messages."""

    def exit_requested(self, cause: BaseException) -> None:
        """Handle an exception that stops the program, such as SystemExit."""

    def drain_timed_out(self, seconds: float) -> None:
        """Handle a shutdown that has stopped waiting for requests in flight after `seconds`."""


class SchedulingPolicy(Protocol):
    """An alternative to FIFO order and to preemption by a timer, such as the simulator's."""

    def new_run_queue(self) -> deque[Any]:
        """Return an empty queue, whose `popleft` chooses the next process."""

    def preempt_after[F: Callable[..., Any]](self, function: F) -> F:
        """Return a wrapper of `function` that may preempt its caller afterwards."""


POLICY: Final[list[SchedulingPolicy]] = []
"""At most one policy. It must be added before the rest of the package is imported."""


def preemption_point[F: Callable[..., Any]](function: F) -> F:
    """Mark an operation that other processes can observe. Without a policy, this costs nothing."""
    return POLICY[0].preempt_after(function) if POLICY else function
