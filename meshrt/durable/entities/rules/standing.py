"""The standing of a member that cannot commit: whether it keeps its jobs and stays ready.

A peer takes over a job no earlier than 4/5 of a lease after it has seen the eviction of the job's
member. A silent member therefore asks its peers whether they still see its row. If all of them do,
none can take over its jobs soon. That holds throughout an outage of the whole store, and for a
member without peers.
"""

from collections import deque
from math import ceil, inf

from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.protocol import Answer


class Standing:
    """The answers to the inquiries of one member, which it makes once in each heartbeat."""

    def __init__(self, membership: Membership) -> None:
        self._membership = membership
        self._answers: dict[str, Answer] = {}
        # The members that have stopped, but could not delete their rows.
        self._stopped: set[int] = set()
        # The times of the latest inquiries, which take 2/5 of a lease unless the node stalls.
        settings = membership.settings
        count = ceil(settings.lease * 2 / 5 / settings.heartbeat)
        self._inquiries = deque([-inf] * count, count)
        # The time of the first inquiry since the start of the last commit, and their number.
        self._first_at = -inf
        self._since_commit = 0
        # The time of the oldest readiness probe whose inquiry most peers have not answered.
        self._probed_at = -inf

    def on_answer(self, node: str, answer: Answer) -> None:
        """Record the answer of a connected node."""
        if answer.member == self._membership.me.id:
            self._answers[node] = answer

    def on_stopped(self, node: str) -> None:
        """Expect no further answer from the member on `node`."""
        self._stopped.update(peer.id for peer in self._membership.others() if peer.node == node)

    def is_evicted(self, committed_at: float) -> bool:
        """Return whether a node has missed the member's row since its last commit."""
        return any(
            not answer.is_member and answer.asked_at > committed_at
            for answer in self._answers.values()
        )

    def count_inquiry(self, committed_at: float, now: float) -> None:
        """Record an inquiry."""
        if committed_at >= self._first_at:
            self._first_at = now
            self._since_commit = 0
        self._since_commit += 1
        self._inquiries.append(now)

    def deadline(self, committed_at: float) -> float:
        """Return the time at which the member's jobs must stop, as of the last inquiry."""
        lease = self._membership.settings.lease
        expiry = committed_at + lease * 4 / 5
        if self.is_evicted(committed_at):
            return expiry
        answered_at = min(self._answer_times(), default=inf)
        if self._inquiries[0] <= max(answered_at, committed_at):
            # After a stall each deadline has passed, so the store and the peers get time to reply.
            return inf
        # An eviction can follow an answer at once, but a commit only after 1/5 of a lease.
        return max(expiry, answered_at + lease * 3 / 5)

    def probe(self, committed_at: float, now: float) -> bool:
        """Record the inquiry of a readiness probe, and return whether the member stays ready.

        It does not if the other members probably work without it: one of them has seen its
        eviction, or more than half of them have left an inquiry unanswered for a lease.
        """
        times = sorted(self._answer_times())
        answered_at = times[len(times) // 2] if times else inf
        if max(answered_at, committed_at) >= self._probed_at:
            self._probed_at = now
        is_heard = now - self._probed_at < self._membership.settings.lease
        return is_heard and not self.is_evicted(committed_at)

    def _answer_times(self) -> list[float]:
        """Return the time of the last inquiry that each running peer has answered."""
        return [
            self._answers[peer.node].asked_at if peer.node in self._answers else -inf
            for peer in self._membership.others()
            if peer.id not in self._stopped
        ]

    def has_stalled(self, committed_at: float, now: float) -> bool:
        """Return whether the node did not run for most of the time since its last commit."""
        settings = self._membership.settings
        inquiries = self._since_commit if committed_at < self._first_at else 0
        awake = settings.disconnected_lease + inquiries * settings.heartbeat
        return now - committed_at > 2 * awake
