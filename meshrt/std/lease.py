"""`Lease`: activities that run on one node of a cluster at a time."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.durable.entities import lease_driver
lazy from meshrt.process.api import Process


@mesh("Lease.hold", "(String, (Int) -> T) -> Result<T, String>", suspends=True)
def hold(me: Process, name: str, body: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Wait until no process in the cluster holds the lease `name`, and then call `body(token)`.

    The body runs in a new process, which is killed if the caller exits. The result is `Ok(value)`,
    `Err(reason)` if the body crashed, or `Err("lost")` if the node stops or has not reached the
    store for 4 seconds. If the store cannot be used at all, the body does not run and the `Err` has
    the reason. After a node failure, the next holder waits for 5 seconds. Both times scale with
    `MESH_LEASE_MS`. Contenders on different nodes have no particular order.

    The lease is released when the body and its jobs have exited, and their Python calls, file
    accesses and SQL statements have finished. This can be later than the return of `Lease.hold`.

    Holders on different nodes can still overlap. A paused node runs its body briefly when it
    resumes, and a Python call continues even after its node has been evicted or stopped. Each
    holder therefore gets a greater token than the previous one. Pass the token to each resource
    that must be safe, and make that resource reject smaller tokens.

    Panics if `name` is longer than 512 bytes or is not printable, or if the caller holds the lease.

    Example: Lease.hold("export", fn token -> Log.info("exporting with token ${token}") end)?
    """
    return (yield from lease_driver.hold(me, name, body))
