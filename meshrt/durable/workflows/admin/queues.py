"""The queues in which runs wait, and the pauses and limits with which an operator controls them."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple, get_args

from meshrt.durable.entities.interface.schemas import read_schema
from meshrt.durable.store.queries import controls, run_queues, schema_table
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules.controls import PAUSE, Setting, control_name, split_control_name
from meshrt.durable.workflows.rules.journal import STEP
from meshrt.durable.workflows.rules.record import (
    PUBLIC_STATES,
    QUEUED,
    Record,
    is_clustered_work,
    queue_of,
    short_name,
)

LIMITS: Final[tuple[Setting, ...]] = tuple(name for name in get_args(Setting) if name != PAUSE)
"""The options of `@step` that a control can replace."""

_STATES: Final = [state for state, status in PUBLIC_STATES.items() if status == QUEUED]


class KeyQueue(NamedTuple):
    """The runs that wait for a step with one value of its `per:` parameter. See `Queue`."""

    key: str
    runs: int
    oldest: int


@dataclass
class Queue:
    """The runs that wait for the same thing.

    Attributes:
        kind: `workflow` for a slot, `role` for a slot on a node with a role, or `step` for a
            permit.
        name: The role, or the stored name of the workflow or the step.
        oldest: The start of the longest wait in milliseconds since the Unix epoch, or None.
        limits: The `LIMITS` that an operator has changed.
        keys, deepest: The number of keys of a `per:` step that have a run, and those with the most.
    """

    kind: str
    name: str
    runs: int = 0
    oldest: int | None = None
    is_paused: bool = False
    limits: dict[str, int] = field(default_factory=dict)
    keys: int = 0
    deepest: list[KeyQueue] = field(default_factory=list)


async def read_controls(store: SqlStore) -> dict[str, dict[str, int]]:
    """Return the value of each `Setting` by the workflow or step."""
    settings: dict[str, dict[str, int]] = {}
    for control, value in (await store.read_controls()).items():
        setting, name = split_control_name(control)
        settings.setdefault(name, {})[setting] = value
    return settings


async def paused_names(store: SqlStore) -> list[str]:
    """Return the workflows and steps that are paused."""
    return [name for name, values in (await read_controls(store)).items() if PAUSE in values]


async def deployed_names(store: SqlStore) -> dict[str, str]:
    """Return `workflow` or `step` by stored name, for the running builds and the latest one."""
    rows = await schema_table.read_index(store)
    latest = max(row.used for row in rows)
    kinds: dict[str, str] = {}
    for row in rows:
        if (row.members or row.used == latest) and (schema := await read_schema(store, row.digest)):
            kinds |= dict.fromkeys(schema.steps, "step")
            kinds |= dict.fromkeys(schema.workflows, "workflow")
    return kinds


async def write_controls(store: SqlStore, name: str, values: Mapping[Setting, int | None]) -> None:
    """Change settings of a workflow or a step at once. None restores the behaviour of the code."""
    await controls.write(store, {control_name(key, name): value for key, value in values.items()})


async def list_queues(store: SqlStore, kinds: Mapping[str, str], key_limit: int) -> list[Queue]:
    """Return the queues that have a run or a control, the deepest first.

    `kinds` is as from `deployed_names`. This reads the index entries of all queued runs.
    """
    queues: dict[tuple[str, str], Queue] = {}

    def queue_named(kind: str, name: str) -> Queue:
        return queues.setdefault((kind, name), Queue(kind, name))

    for row in await run_queues.totals(store, _STATES):
        if not is_clustered_work(row.type):
            queue = queue_named(*queue_of(row.type, row.state, row.queue))
            queue.runs += row.runs
            queue.oldest = row.since if queue.oldest is None else min(queue.oldest, row.since)
    for key in await run_queues.deepest_keys(store, QUEUED, key_limit):
        queue = queue_named("step", key.step)
        queue.keys = key.keys
        queue.deepest.append(KeyQueue(key.queue.partition(" ")[2], key.runs, key.since))
    for name, values in (await read_controls(store)).items():
        # A control outlasts a definition that a later build has removed.
        is_step = ("step", name) in queues or values.keys() != {PAUSE}
        queue = queue_named(kinds.get(name, "step" if is_step else "workflow"), name)
        queue.is_paused = PAUSE in values
        queue.limits = {limit: values[limit] for limit in LIMITS if limit in values}
    return sorted(queues.values(), key=lambda queue: (-queue.runs, queue.name))


def waits_for(workflow: str, record: Record | None, paused: Collection[str]) -> str:
    """Return the pause or the role for which a queued run of a workflow waits, or ""."""
    if record is None or record.state not in _STATES:
        return ""
    operation = record.operation
    step = operation.name if operation and operation.kind == STEP else ""
    for name in workflow, step:
        if name in paused:
            return f"{short_name(name)} to be unpaused"
    if record.state != QUEUED and record.queue:
        return f"a node with the role {record.queue}"
    return ""
