"""Samples: the copies of some keys with which a new node tests its build.

The share of a new node may lack the keys that its build cannot use, or may be empty. Each peer
therefore sends it some states, and an example of each kind of timer and subscription that it
finds. The node decodes them, checks that it has the handlers of the timers and the watches of the
subscriptions, and runs `upgrade` without any effect.

The node takes no keys while such an `upgrade` runs, and upgrades no real key after a sample has
failed.
"""

from collections.abc import Generator, Iterable, Iterator
from contextlib import suppress
from itertools import islice
from time import monotonic, time_ns
from typing import Any, Final

from meshrt.cluster.sharding import images, migration
from meshrt.cluster.sharding.images import Image, KeyTimer, UnreadableState
from meshrt.cluster.sharding.instance import Dormant, KeyHost
from meshrt.cluster.sharding.key_server import KeyServer, apply_to_state
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.sharding.protocol.slots import Saved, Snapshot
from meshrt.cluster.terms import stored
from meshrt.cluster.terms.codec import UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.process.core import held_effects
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED, NORMAL, ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.unique_ids import new_id
from meshrt.system.crash.report import report
from meshrt.system.muting import MUTED
from meshrt.values.preemption_marks import preemptible_in_callback

UPGRADE_TIMEOUT: Final = 60.0
"""The duration of `upgrade` when a new node tests it on a copy of a state.

Limit (sharded services, seconds): The node takes no keys, and never becomes ready.
"""

_STATES: Final = 8
"""The sample states of each service that a new node gets from each peer, to test that its build can
read them. A peer stops copying after 1 MiB.

Limit (sharded services, states): The node notices another unreadable state only when its key moves
there.
"""

_SEARCHED_KEYS: Final = 100_000
"""The keys that a peer searches for examples of timers and subscriptions, which a new node tests
too. It tests the others only when their keys move to it.

The search blocks the peer.
"""

# The number of keys that are chosen for their timers or subscriptions.
_RESOURCE_KEYS: Final = 32
# The search blocks the node, so it also has limits for the resources of each key and of all.
_RESOURCES_OF_A_KEY, _SEARCHED_RESOURCES = 10_000, 100_000
# The number of resources of a key that count as new kinds, even if their handlers are the same.
_EXAMPLES: Final = 10
# The bytes from which the remaining keys are left out, in each of the two groups.
_BYTES: Final = 1 << 20

_Chosen = list[tuple[KeyServer | Dormant, list[images.Resource]]]


def take_samples(host: KeyHost) -> Iterator[tuple[Key, bytes]]:
    """Yield some keys, each with a serialized image of its state and of some resources."""
    for group in () if host.trial.has_failed else _choose(host):
        size = 0
        for instance, examples in group:
            state = instance.image.state if isinstance(instance, Dormant) else instance.state
            with suppress(Unsendable):
                data = images.encode_image(host.node.terms, host.sharded, Image(state, examples, 0))
                yield instance.key, data
                if (size := size + len(data)) > _BYTES:
                    break


def _choose(host: KeyHost) -> tuple[_Chosen, _Chosen]:
    """Return the keys that have a new kind of resource, and some others, changed ones first."""
    with_resources: _Chosen = []
    changed: _Chosen = []
    unchanged: _Chosen = []
    kinds: set[object] = set()
    budget = _SEARCHED_RESOURCES
    for instance in islice(host.region.running.values(), _SEARCHED_KEYS):
        if not (
            isinstance(instance, Dormant)
            or (isinstance(instance, KeyServer) and instance.has_state)
        ):
            continue
        examples: list[images.Resource] = []
        known = len(kinds)
        if budget > 0 and len(with_resources) < _RESOURCE_KEYS:
            for resource in _resources_of(instance):
                budget -= 1
                if (kind := _kind_of(host, resource)) not in kinds or len(examples) < _EXAMPLES:
                    kinds.add(kind)
                    examples.append(resource)
        if len(kinds) > known:
            with_resources.append((instance, examples))
        elif len(group := changed if instance.has_changed else unchanged) < _STATES:
            group.append((instance, examples))
    return with_resources, (changed + unchanged)[:_STATES]


def _resources_of(instance: KeyServer | Dormant) -> Iterator[KeyTimer | images.Watching]:
    """Yield copies of a key's resources that depend on its build, up to a limit for each kind."""
    if instance.has_timers:
        yield from instance.timers(_RESOURCES_OF_A_KEY)
    if isinstance(instance, KeyServer):
        yield from islice(migration.watch_subscriptions(instance.process), _RESOURCES_OF_A_KEY)


def _kind_of(host: KeyHost, resource: KeyTimer | images.Watching) -> object:
    """Return a value that differs between resources of which a build may accept only one."""
    match resource:
        case images.Watching():
            return resource.watch, resource.wrap
        case images.DelayedCast():
            return resource.handler, *map(type, resource.arguments)
        case images.OwnTimer():
            return type(resource.message)
        case images.OutgoingTimer():
            with suppress(UnknownType, ProtocolError):
                return type(host.node.terms.decode(resource.data))
            return None


def resource_problem(host: KeyHost, resources: Iterable[images.Resource]) -> str | None:
    """Return why this build would drop a timer or a subscription among `resources`, or None."""
    for resource in resources:
        if isinstance(resource, images.DelayedCast):
            _, name, types = resource.handler
            handler = host.sharded.service.handlers.get(name)
            if handler is None or handler.replies or handler.types != types:
                return (
                    f"it has a delayed cast for `{name}{types}`, but the build lacks that handler"
                )
        elif isinstance(resource, images.OutgoingTimer):
            try:
                host.node.terms.decode(resource.data)
            except UnknownType as error:
                return f"{describe_unknown(error.name)} in the message of a timer"
            except ProtocolError as error:
                return f"the message of a timer is malformed ({error})"
        elif isinstance(resource, images.Watching):
            try:
                migration.decode_watch(resource)
            except stored.UnreadableState as error:
                return f"it has a subscription, but {error}"
    return None


def check_sample(host: KeyHost, key: Key, data: bytes) -> None:
    """Tell the trial if this build cannot use one of a peer's samples."""
    trial, sharded = host.trial, host.sharded
    if trial.has_passed or trial.has_failed or sharded.discards:
        return
    try:
        image = images.decode_image(host.node.terms, sharded, data)
    except UnreadableState as error:
        trial.on_unreadable_sample(sharded.title(key), str(error))
        return
    if (problem := resource_problem(host, image.resources)) is not None:
        trial.on_unreadable_sample(sharded.title(key), problem)
    elif image.upgrade is not None:
        _TrialUpgrade(host, key, image)


class _TrialUpgrade(KeyServer):
    """The role of a process that only runs `upgrade` on a sample. No region knows it.

    The key still runs on its node, so this copy must have no effect. It writes no output, and never
    releases its casts, messages and timers.
    """

    __slots__ = ("_sample", "_timeout")

    def __init__(self, host: KeyHost, key: Key, image: Image) -> None:
        super().__init__(host, key, shard_of(key), Snapshot(new_id(), time_ns(), 0, []))
        self._sample = image
        self._timeout = scheduler.start_timeout(monotonic() + UPGRADE_TIMEOUT, self._time_out)
        host.trial.await_sample(self)
        self.spawn()

    @preemptible_in_callback
    def run(self, me: Process, saved: Saved | None) -> Generator[Any, Any]:
        upgrade = self._sample.upgrade
        assert upgrade is not None
        me.raise_pending()
        # A spawn would release the effects, so the run ends there without a verdict.
        held_effects.perform(_abandon)
        MUTED.insert(0, _is_muted)
        try:
            yield from apply_to_state(upgrade, me, self._sample.state)
        except Exception as failure:
            problem = f"its `upgrade` has panicked: {report(failure)}"
            self.host.trial.on_unreadable_sample(self.title, problem)
        finally:
            MUTED.remove(_is_muted)
            held_effects.discard(me.number)

    def _time_out(self) -> None:
        # The real keys would hang too, so the node must not take them.
        problem = f"its `upgrade` has not returned within {UPGRADE_TIMEOUT:g} s"
        self.host.trial.on_unreadable(self.title, problem)
        self.process.interrupt(KILLED)

    def on_exit(self, process: Process) -> None:
        scheduler.timers.cancel(self._timeout)
        process.role = None
        self.host.trial.on_sample_checked(self)


def _abandon() -> None:
    raise ExitSignal(NORMAL)


def _is_muted() -> bool:
    """Return whether a sample is running, or else whether a workflow is replaying."""
    is_sample = isinstance(getattr(scheduler.running, "role", None), _TrialUpgrade)
    return is_sample or (MUTED[-1] is not _is_muted and MUTED[-1]())
