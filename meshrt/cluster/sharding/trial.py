"""The trial of a new node, which is ready only when it has taken and read its share of the keys.

Whether a build can read a state depends on the value, so only a real move can tell. A node on trial
that cannot read one *returns* its keys by setting its level to 0, and never becomes ready. It must
not exit, because it may have the only copy of a state. A node that has been ready never returns
keys, or two builds would pass them back and forth. Neither does one that has upgraded a state,
because the other nodes could not read the result.

If a service has few keys, a node's share may be empty. Each peer therefore also sends it copies of
some keys, which it must be able to use too. See `samples`.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from math import inf
from time import monotonic
from typing import Final, Protocol

from meshrt.cluster.formation.bootstrap import LAUNCHED
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.ownership import SHARDS
from meshrt.cluster.sharding.protocol.region import Region
from meshrt.cluster.sharding.services import Sharded
from meshrt.cluster.wire.peer_log import PREFIX, Reporter, printable
from meshrt.process.observe.health import NotReady, Readiness
from meshrt.system import log
lazy from meshrt.cluster.node.driver import Node

PATIENCE: Final = 10.0
"""The wait of a new node for its share of the keys, while busy handlers delay their move or their
`resume` panics.

Limit (sharded services, seconds): It becomes ready without the late keys. If `resume` still panics,
the node counts as failing, and a rolling restart stops.
"""

# The seconds for which a reason must last before it is logged. Most pass within moments.
_QUIET: Final = 3.0

_TAKING_KEYS: Final = "it is taking its share of the keys"
# The advice avoids "roll back", because the stalled deployment may itself be a rollback.
_REMEDY: Final = (
    "Return to the build that wrote the state, or add `fn upgrade(old :: OldState)` to the "
    "service or correct it, and deploy again. `meshc compat OLD NEW` lists the changes"
)
_REMEDY_AFTER_UPGRADE: Final = (
    "Deploy a build that reads both the old and the upgraded states. A rollback would block the "
    "keys that this node has upgraded"
)


class Arriving(Protocol):
    """A key whose `upgrade` or `resume` has yet to return on this node."""

    @property
    def title(self) -> str:
        """The name of the key for messages."""


class Trial:
    """The readiness of this node. `on_change` is called when it should be evaluated again.

    Attributes:
        has_passed: Whether the node has been ready.
    """

    def __init__(self, node: Node, agreement: Agreement, on_change: Callable[[], None]) -> None:
        self._node = node
        self._agreement = agreement
        self._on_change = on_change
        self._report = Reporter()
        self.has_passed = self._has_upgraded = self._is_program_ready = False
        self._failure: NotReady | None = None
        self._arriving: dict[Arriving, None] = {}
        # The message of the last panic in `resume`, for each arriving key that has had one.
        self._panics: dict[Arriving, str] = {}
        self._last_arrival = -inf
        # The samples whose `upgrade` is running.
        self._samples: dict[Arriving, None] = {}
        # The title of a key whose sample is unreadable, and the problem.
        self._bad_sample: tuple[str, str] | None = None
        self._panics_since = inf
        self._reason, self._reason_since = "", inf

    @property
    def has_failed(self) -> bool:
        """Whether the node has met a state that it cannot read, and will never be ready."""
        return self._failure is not None

    # ------------------------------------------------------------------------------------ events

    def on_arrival(self) -> None:
        """Note that keys have been announced or have arrived."""
        self._last_arrival = monotonic()

    def await_key(self, key: Arriving) -> None:
        """Delay the readiness until `on_resumed(key)`."""
        if not self.has_passed:
            self._arriving[key] = None

    def on_resumed(self, key: Arriving) -> None:
        """Stop waiting for a key, because it runs or its process has exited."""
        if key in self._arriving:
            del self._arriving[key]
            self._panics.pop(key, None)
            self._on_change()

    def on_resume_failed(self, key: Arriving, text: str) -> None:
        """Record a panic in `resume`. The node takes no further keys while such a key waits."""
        if key in self._arriving:
            if not self._panics:
                self._panics_since = monotonic()
            self._panics[key] = text
            self._on_change()

    def on_unreadable_sample(self, title: str, problem: str) -> None:
        """Fail the trial at its end, because a copy of the state of `title` is unreadable."""
        self._bad_sample = self._bad_sample or (title, problem)

    def await_sample(self, sample: Arriving) -> None:
        """Take no further keys until `on_sample_checked(sample)`."""
        self._samples[sample] = None

    def on_sample_checked(self, sample: Arriving) -> None:
        """Stop waiting for the `upgrade` of a sample."""
        del self._samples[sample]
        self._on_change()

    def on_unreadable(self, title: str, problem: str) -> None:
        """Fail the trial, unless it is over, because the state of the key `title` is unreadable."""
        if self.has_passed or self._failure is not None:
            return
        remedy = _REMEDY_AFTER_UPGRADE if self._has_upgraded else _REMEDY
        reason = f"this build cannot read the state of {title}: {printable(problem)}. {remedy}"
        self._failure = NotReady(reason, is_final=True)
        outcome = "keeps its keys, because it has upgraded some" if self._has_upgraded else ""
        text = f"this node {outcome or 'returns its keys'}, and will not become ready: {reason}"
        log.report("error", "mesh.node", text, prefix=PREFIX)
        self._on_change()

    def is_returning(self, sharded: Sharded) -> bool:
        """Return whether the keys of a service are about to go back to other nodes."""
        if self._failure is None or self._has_upgraded:
            return False
        members = (peer.member for peer in self._agreement.peers.values())
        return any(
            sharded.identity in member.services and member.level == SHARDS and not member.is_leaving
            for member in members
        )

    def commit_upgrade(self, sharded: Sharded) -> bool:
        """Return whether a key may use the result of its `upgrade`, which cannot be undone."""
        if self._bad_sample is not None:
            # The trial is going to fail, and the node must still be able to return its keys then.
            self.on_unreadable(*self._bad_sample)
        if self.is_returning(sharded):
            return False
        self._has_upgraded = True
        return True

    # -------------------------------------------------------------------------------- evaluation

    def update_level(self) -> None:
        """Let the node take keys, or make it stop or return them."""
        agreement = self._agreement
        if not self._is_program_ready:
            self._is_program_ready = Readiness(includes_join=False).health().status == "ready"
        has_obstacle = self._failure or self._panics or self._samples
        agreement.is_ready = self._is_program_ready and not has_obstacle
        if self._failure is not None and not self._has_upgraded:
            agreement.update(replace(agreement.member, level=0))

    def evaluate(self, regions: Iterable[Region], admission: str) -> NotReady | None:
        """Return why the node is not ready, or None. `admission` is why it takes no part yet."""
        if self.has_passed or self._failure is not None:
            return self._failure
        if not (reason := admission or self._isolation() or self._obstacle([*regions])):
            if self._bad_sample is not None:
                self.on_unreadable(*self._bad_sample)
                return self._failure
            self.has_passed = True
            self._arriving.clear()
            return None
        now = monotonic()
        if reason != self._reason:
            self._reason, self._reason_since = reason, now
        elif now >= self._reason_since + _QUIET and (self._is_program_ready or admission):
            self._reason_since = inf
            text = f"this node is not ready, because {reason}"
            if reason == _TAKING_KEYS:
                log.report("info", "mesh.node", text, prefix=PREFIX)
            else:
                self._report(text)
        # A deployment should not wait for a build whose `resume` keeps failing.
        return NotReady(reason, bool(self._panics) and now >= self._panics_since + PATIENCE)

    def _isolation(self) -> str:
        # The nodes of one launcher find each other even if no other machine accepts them.
        siblings = {name for plan in LAUNCHED for name in plan.peers}
        if any(session.name not in siblings for session in self._node.cluster.sessions.all()):
            return ""
        return self._node.reason_for_isolation()

    def _obstacle(self, regions: list[Region]) -> str:
        agreement = self._agreement
        if not self._is_program_ready:
            return "it takes its keys only when the rest of the program is ready"
        for key, text in self._panics.items():
            return f"`resume` of {key.title} has panicked: {printable(text)}. Its requests wait"
        for sample in self._samples:
            return f"it is testing its `upgrade` on a copy of {sample.title}"
        has_share = agreement.opened_level == SHARDS and agreement.member.level == SHARDS
        if not agreement.peers or not agreement.member.services:
            has_share = agreement.is_settled
        if not has_share or any(region.has_unread_state for region in regions):
            return _TAKING_KEYS
        expected = sum(len(keys) for region in regions for keys in region.expected.values())
        if expected and monotonic() < self._last_arrival + PATIENCE:
            return _TAKING_KEYS
        if self._arriving:
            return "the `upgrade` or `resume` of its keys is running"
        if expected:
            self._report(
                f"this node is ready without {expected} of its keys, whose handlers have delayed "
                f"their move for {PATIENCE:g} s. They move when their handlers return"
            )
        return ""
