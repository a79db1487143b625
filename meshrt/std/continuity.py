"""`Continuity`: work that the cluster does once, and goes on with when a node is lost."""

from __future__ import annotations

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process import Process


@mesh(
    "Continuity.submit",
    "(String, String) -> Result<ContinuitySubmitDecision, String>",
    suspends=True,
)
def submit(me: Process, request_key: str, payload_hash: str) -> Generator[Any, Any, Any]:
    """Asks whether this program shall do the work of that key. The `outcome` is `accepted` for the
    first one in the cluster, which then does it and calls `Continuity.mark_completed`; `duplicate`
    if somebody has it, or had; `conflict` if it was submitted with another hash. When the node is
    lost before it has finished, the key can be submitted again.

    Example: Continuity.submit("order 7", "") == Err("this program is no node")
    """
    from meshrt.continuity.api import submit

    return (yield from submit(me, request_key, payload_hash, "", ""))


@mesh(
    "Continuity.submit_declared_work",
    "(String, String, String) -> Result<ContinuitySubmitDecision, String>",
    suspends=True,
)
def submit_declared_work(
    me: Process, name: str, request_key: str, payload: str
) -> Generator[Any, Any, Any]:
    """Lets the cluster do work once for a key: `name` is that of an `@cluster` function with a
    parameter for the payload, or none (`Jobs.resize`; a function of the entry module by its bare
    name). It does not wait for the end. Outcomes are those of `Continuity.submit`.

    Example: Continuity.submit_declared_work("resize", "photo 7", "{}")
        == Err("this program is no node")
    """
    from meshrt.continuity.api import submit

    return (yield from submit(me, request_key, "", name, payload))


@mesh("Continuity.status", "(String) -> Result<ContinuityRecord, String>", suspends=True)
def status(me: Process, request_key: str) -> Generator[Any, Any, Any]:
    """What the cluster knows of the work of a key. Its `phase` is `submitted`, `completed` or
    `rejected`.

    Example: Continuity.status("order 7") == Err("this program is no node")
    """
    from meshrt.continuity.api import status

    return (yield from status(me, request_key))


@mesh(
    "Continuity.authority_status",
    "() -> Result<ContinuityAuthorityStatus, String>",
    process=True,
)
def authority_status() -> Any:
    """How this node takes part: `promotion_epoch` counts the works that it has taken over from lost
    nodes, and `replication_health` is `local_only` while it is alone.

    Example: Continuity.authority_status() == Err("this program is no node")
    """
    from meshrt.continuity.api import authority_status

    return authority_status()


@mesh(
    "Continuity.mark_completed",
    "(String, String) -> Result<ContinuityRecord, String>",
    suspends=True,
)
def mark_completed(me: Process, request_key: str, attempt_id: str) -> Generator[Any, Any, Any]:
    """Says that the work of `Continuity.submit` is done. `Err("stale attempt")` if that was not the
    latest attempt: somebody else has the work by now.

    Example: Continuity.mark_completed("order 7", "") == Err("this program is no node")
    """
    from meshrt.continuity.api import mark_completed

    return (yield from mark_completed(me, request_key, attempt_id))


@mesh(
    "Continuity.acknowledge_replica",
    "(String, String) -> Result<ContinuityRecord, String>",
    suspends=True,
)
def acknowledge_replica(me: Process, request_key: str, attempt_id: str) -> Generator[Any, Any, Any]:
    """The record, if that attempt is the latest and another node has a copy, so that the work
    outlives the loss of a node. Copies are made without being asked for.

    Example: Continuity.acknowledge_replica("order 7", "") == Err("this program is no node")
    """
    from meshrt.continuity.api import acknowledge_replica

    return (yield from acknowledge_replica(me, request_key, attempt_id))
