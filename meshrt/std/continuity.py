"""`Continuity`: cluster-wide tasks that are deduplicated by key and survive the loss of a node.

For background jobs, prefer `Workflow`, which adds typed arguments and results, retries and limits.
"""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
lazy from meshrt.durable.continuity import api
lazy from meshrt.durable.continuity.api import submit_work
lazy from meshrt.process.api import Process


@mesh(
    "Continuity.submit",
    "(String, String) -> Result<ContinuitySubmitDecision, String>",
    suspends=True,
)
def submit(me: Process, request_key: str, payload_hash: str) -> Generator[Any, Any, Any]:
    """Claim the task with the idempotency key `request_key` for this node.

    The `outcome` is `accepted` for the first submission in the cluster. The caller must then do the
    work and call `Continuity.mark_completed`. The outcome is `duplicate` if the key is already
    claimed or completed, and `conflict` if it was submitted with a different `payload_hash`. If the
    calling process crashes or its node is lost first, the key can be submitted again. Returns `Err`
    if this program is not a node, or if the store does not respond within 30 seconds.

    Kept for compatibility. Use an entity call with `id:`, or `Workflow.start`.

    Example: Continuity.submit("order 7", "")?.outcome  # => "accepted"
    """
    return (yield from api.submit(me, request_key, payload_hash))


@mesh(
    "Continuity.submit_declared_work",
    "(String, String, String) -> Result<ContinuitySubmitDecision, String>",
    suspends=True,
)
def submit_declared_work(
    me: Process, name: str, request_key: str, payload: str
) -> Generator[Any, Any, Any]:
    """Ask the cluster to run an `@cluster` function once for `request_key`.

    `name` is the function's qualified name, such as `Jobs.resize`, or its bare name if it is in the
    entry module. The function takes the payload or no argument. This call does not wait for the
    task to finish. The outcomes are the same as for `Continuity.submit`.

    Kept for compatibility. Use `Workflow.start`, which adds types, retries and limits.

    Example: Continuity.submit_declared_work("resize", "photo 7", "{}")?.outcome  # => "accepted"
    """
    return (yield from submit_work(me, name, request_key, payload))


@mesh("Continuity.status", "(String) -> Result<ContinuityRecord, String>", suspends=True)
def status(me: Process, request_key: str) -> Generator[Any, Any, Any]:
    """Return the cluster's record of the task with this key.

    Its `phase` is `submitted`, `completed` or `rejected`.

    Kept for compatibility. Use a workflow and `Workflow.status`.

    Example: Continuity.status("order 6")?.phase  # => "submitted"
    """
    return (yield from api.status(me, request_key))


@mesh(
    "Continuity.authority_status",
    "() -> Result<ContinuityAuthorityStatus, String>",
    process=True,
)
def authority_status() -> Any:
    """Return this node's part in clustered work.

    `cluster_role` is always `primary`. `promotion_epoch` counts the interrupted tasks that this
    node has restarted. `replication_health` is `healthy`, or `local_only` while no other node could
    take over.

    Kept for compatibility. Use `Node.list` to find the other nodes.

    Example: Continuity.authority_status()?.cluster_role  # => "primary"
    """
    return api.authority_status()


@mesh(
    "Continuity.mark_completed",
    "(String, String) -> Result<ContinuityRecord, String>",
    suspends=True,
)
def mark_completed(me: Process, request_key: str, attempt_id: str) -> Generator[Any, Any, Any]:
    """Mark a task that was claimed with `Continuity.submit` as completed.

    Returns `Err("stale attempt")` if `attempt_id` is not the latest attempt, because the task has
    been released.

    Kept for compatibility. Use a workflow, which completes when it returns.

    Example: Continuity.mark_completed("order 6", attempt_id)?.phase  # => "completed"
    """
    return (yield from api.mark_completed(me, request_key, attempt_id))


@mesh(
    "Continuity.acknowledge_replica",
    "(String, String) -> Result<ContinuityRecord, String>",
    suspends=True,
)
def acknowledge_replica(me: Process, request_key: str, attempt_id: str) -> Generator[Any, Any, Any]:
    """Return the record of a task if `attempt_id` is its latest attempt, and `Err` otherwise.

    A task is durable as soon as it is accepted, so this call changes nothing.

    Kept for compatibility. Remove the call.

    Example: Continuity.acknowledge_replica("order 6", attempt_id)?
    """
    return (yield from api.acknowledge_replica(me, request_key, attempt_id))
