"""`Channel`: bounded queues that the processes of one node share.

Measuring a large value can take long, so these functions are preemptible. The parts that must be
atomic are in `meshrt.process.behaviours.channel`.
"""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import Atom, Err, Ok, Variant
lazy from meshrt.process.api import Process
lazy from meshrt.process.behaviours.channel import Channel, Policy
lazy from meshrt.process.core.sendable import sendable
lazy from meshrt.values.sizes import WORD, nominal_size

__mesh_preemptible__ = True


@mesh("Channel.bounded", "(Int, Atom) -> Result<Channel<T>, String>", process=True)
def bounded(capacity: int, policy: Atom) -> Variant:
    """Create a queue of at most `capacity` values, which the processes of this node can share.

    If it is full, `:reject_newest` refuses a new value and `:drop_oldest` evicts old ones. With
    `:latest_only`, each value replaces the contents. The errors are `channel capacity must be
    positive` and `invalid overflow policy`. A channel cannot be stored or sent to another node.

    Example: let prices = Channel.bounded(100, :latest_only).unwrap()
             let _ = Channel.try_send(prices, 41)
             let _ = Channel.try_send(prices, 42)
             Channel.recv(prices, 0)  # => Ok(42)
    """
    return _create(capacity, None, policy)


@mesh("Channel.bounded_bytes", "(Int, Int, Atom) -> Result<Channel<T>, String>", process=True)
def bounded_bytes(capacity: int, byte_capacity: int, policy: Atom) -> Variant:
    """Create a channel like `Channel.bounded`, and also limit the total size of its values.

    A value counts 8 bytes, plus the bytes of a string or of `Bytes`, plus the sizes of its parts.
    A limit below 8 fails with `channel byte capacity must fit one Int`.

    Example: let lines = Channel.bounded_bytes(100, 16, :reject_newest).unwrap()
             Channel.try_send(lines, "too long a line")
             # => Err("value exceeds the channel byte capacity")
    """
    return _create(capacity, byte_capacity, policy)


def _create(capacity: int, byte_capacity: int | None, policy: Atom) -> Variant:
    if capacity <= 0:
        return Err("channel capacity must be positive")
    if byte_capacity is not None and byte_capacity < WORD:
        return Err("channel byte capacity must fit one Int")
    if policy.name not in Policy:
        return Err("invalid overflow policy")
    return Ok(Channel(capacity, byte_capacity or 0, Policy(policy.name)))


@mesh("Channel.try_send", "(Channel<T>, T) -> Result<Int, String>", process=True)
def try_send(channel: Channel, value: object) -> Variant:
    """Add a value to a channel without waiting, and return `Ok(0)`.

    The errors are `channel full`, with `:reject_newest`, and `value exceeds the channel byte
    capacity`. The value is added at once, even in a handler that panics later. Cost: O(1), or
    O(size of the value) with a byte capacity.

    Example: let jobs = Channel.bounded(1, :reject_newest).unwrap()
             [Channel.try_send(jobs, 1), Channel.try_send(jobs, 2)]
             # => [Ok(0), Err("channel full")]
    """
    limit = channel.byte_capacity
    return channel.put(sendable(value), nominal_size(value, limit) if limit else 0)


@mesh("Channel.recv", "(Channel<T>, Int) -> Result<T, String>", suspends=True)
def recv(me: Process, channel: Channel, nanoseconds: int) -> Generator[Any, Any, Variant]:
    """Remove the oldest value from a channel, and wait for one for at most `nanoseconds`.

    A timeout of 0 polls. Waiting processes are served in order, and keep the program alive. The
    errors are `channel empty` after the timeout, and `invalid timeout` for a negative one.

    Example: let jobs :: Channel<Int> = Channel.bounded(1, :reject_newest).unwrap()
             Channel.recv(jobs, 1000000)  # => Err("channel empty")
    """
    if nanoseconds < 0:
        return Err("invalid timeout")
    return (yield from channel.take(me, nanoseconds / 1e9))


@mesh("Channel.depth", "(Channel<T>) -> Int", process=True, reads=True)
def depth(channel: Channel) -> int:
    """Return the number of values in a channel.

    Example: let jobs = Channel.bounded(10, :reject_newest).unwrap()
             let _ = Channel.try_send(jobs, "a")
             Channel.depth(jobs)  # => 1
    """
    return len(channel.entries)


@mesh("Channel.byte_depth", "(Channel<T>) -> Int", process=True, reads=True)
def byte_depth(channel: Channel) -> int:
    """Return the total size of the values in a channel, as `Channel.bounded_bytes` counts it.

    Cost: O(1) with a byte capacity, and otherwise O(size of the values).

    Example: let jobs = Channel.bounded(10, :reject_newest).unwrap()
             let _ = Channel.try_send(jobs, "abc")
             Channel.byte_depth(jobs)  # => 11
    """
    if channel.byte_capacity:
        return channel.byte_depth
    return sum(nominal_size(value) for value, _ in channel.entries.copy())


@mesh("Channel.dropped", "(Channel<T>) -> Int", process=True, reads=True)
def dropped(channel: Channel) -> int:
    """Return the number of values that a channel has refused or evicted.

    Example: let jobs = Channel.bounded(1, :drop_oldest).unwrap()
             let _ = Channel.try_send(jobs, 1)
             let _ = Channel.try_send(jobs, 2)
             Channel.dropped(jobs)  # => 1
    """
    return channel.dropped
