"""`Singleton`: supervised processes that run on one node of a cluster at a time."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.cluster import singleton
lazy from meshrt.durable.entities.singleton_leases import shared_leases
lazy from meshrt.process.api import Pid, Process
lazy from meshrt.values.structs.typed_names import Name

_GET_TIMEOUT = 30_000
"""The wait of `Singleton.get` for an instance.

Limit (clusters, milliseconds): It fails like a call, with `NoProcess`. A second argument changes
the timeout.

This covers a failover of the database, during which no node holds the lease.
"""


@mesh("Singleton.start", "(Name<T>, () -> Pid<T>) -> Pid", suspends=True)
def start(me: Process, name: Name, function: Callable[..., Any]) -> Generator[Any, Any, Pid]:
    """Offer to run the singleton `name` on this node, and return the pid of its manager at once.

    Call this on every node that may run it, in the `start` of a supervisor's child. One
    node calls `function`, which must spawn a local process, and registers that instance as `name`.
    The others stand by, and one of them takes over when that node leaves. State does not move.

    If the instance exits or fails to start, the manager exits with the same reason. It does not
    exit for a move. Stopping the manager stops the instance. The supervisor needs a `backoff` and a
    high `max_restarts`, or a burst of crashes stops it on one node after the other.

    If `MESH_STORE` is set, the instance runs under a lease, as with `Lease.hold`. Otherwise each
    side of a network partition runs an instance, and the newer one stops when they reconnect.

    Panics in a client, outside the `start` of a `permanent` child, and if the name is not printable
    or exceeds 500 bytes with its type.

    Example: supervisor App do
               child desk do
                 start: fn -> Singleton.start(Name.of("desk"), fn -> spawn(printer) end) end
               end
             end
    """
    return (yield from singleton.start(me, name, function, shared_leases()))


@mesh("Singleton.get", "(Name<T>) -> Pid<T>", suspends=True)
def get(me: Process, name: Name) -> Generator[Any, Any, Pid]:
    """Return the current instance of a singleton. Wait up to 30 seconds while it starts or moves.

    After that time, it fails like a service call, with `NoProcess`. Call it for each request,
    because the pid changes. On a node, it reads only local memory.

    Example: send(Singleton.get(desk), "hello")
    """
    return (yield from get_within(me, name, _GET_TIMEOUT))


@mesh("Singleton.get/2", "(Name<T>, Int) -> Pid<T>", suspends=True)
def get_within(me: Process, name: Name, ms: int) -> Generator[Any, Any, Pid]:
    """Return the current instance of a singleton, with a timeout in milliseconds.

    Example: send(Singleton.get(desk, 5000), "hello")
    """
    return (yield from singleton.get(me, name, ms))
