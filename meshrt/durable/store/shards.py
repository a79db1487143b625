"""Shards: the groups of entities that one claim covers."""

from functools import cache
from typing import Final
from zlib import crc32


class _Sharding:
    """The numbers of shards. A simulation reduces them before the first use.

    Attributes:
        count: The shards of each entity type. Stored rows depend on it.
        handover: The shards that a rebalancing member closes at a time.
    """

    count = 256
    """The shards of an entity type, and thus the nodes that can share its keys.

    Limit (entities, shards): Further nodes own no entity of that type.
    """
    handover = 32


SHARDING: Final = _Sharding()

WORKFLOW_PREFIX: Final = "@workflow "
"""The start of the name of the entity type that has the runs of a workflow.

Such a type has a quarter of the shards. A program may have dozens of workflows, and each member
keeps the claims of all shards.
"""

SCHEDULES: Final = "@schedules"
"""The entity type of named schedules. Any program with a workflow has it, so it has few shards."""


@cache
def shards_of(type_name: str) -> tuple[str, ...]:
    """Return the names of the claims of an entity type."""
    count = SHARDING.count // 4 if type_name.startswith(WORKFLOW_PREFIX) else SHARDING.count
    if type_name == SCHEDULES:
        count = max(count // 16, 1)
    return tuple(shard_name(type_name, number) for number in range(count))


def shard_name(type_name: str, number: int) -> str:
    """Return the name of a claim. Unlike `shards_of`, this caches nothing for an unknown type."""
    return f"shard:{type_name}:{number}"


def shard_of(type_name: str, key: bytes) -> str:
    """Return the name of the claim that covers an entity."""
    shards = shards_of(type_name)
    return shards[crc32(key) % len(shards)]
