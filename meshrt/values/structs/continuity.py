"""The structs that the `Continuity` functions return."""

from meshrt.values.adt import Struct
from meshrt.values.slots import alias_of

_DERIVES = frozenset({"Eq", "Hash", "Display", "Debug"})


class ContinuityRecord(Struct):
    """The state of a cluster task. docs/reference/compatibility.md describes the fields."""

    __slots__ = (
        *("request_key", "payload_hash", "attempt_id", "phase", "result", "ingress_node"),
        *("owner_node", "replica_node", "replication_count", "replica_status", "cluster_role"),
        *("promotion_epoch", "replication_health", "execution_node"),
        *("declared_handler_runtime_name", "routed_remotely", "fell_back_locally", "error"),
    )

    mesh_type = "ContinuityRecord"
    mesh_name = "ContinuityRecord"
    mesh_derives = _DERIVES

    def __init__(self, *values: str | int | bool) -> None:
        for name, value in zip(self.__slots__, values, strict=True):
            setattr(self, alias_of(name), value)


class ContinuityAuthorityStatus(Struct):
    """A node's part in clustered work."""

    __slots__ = ("cluster_role", "promotion_epoch", "replication_health")

    mesh_type = "ContinuityAuthorityStatus"
    mesh_name = "ContinuityAuthorityStatus"
    mesh_derives = _DERIVES

    def __init__(self, cluster_role: str, promotion_epoch: int, replication_health: str) -> None:
        self.cluster_role = cluster_role
        self.promotion_epoch = promotion_epoch
        self.replication_health = replication_health


class ContinuitySubmitDecision(Struct):
    """The outcome of submitting a task, with the task's record."""

    __slots__ = ("outcome", "record")

    mesh_type = "ContinuitySubmitDecision"
    mesh_name = "ContinuitySubmitDecision"
    mesh_derives = _DERIVES

    def __init__(self, outcome: str, record: ContinuityRecord) -> None:
        self.outcome = outcome
        self.record = record
