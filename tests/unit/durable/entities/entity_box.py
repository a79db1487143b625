"""The entity type `Box` of the tests on a simulated cluster. Its state is a tuple of items."""

from typing import Any

from meshrt.durable.entities.pages.limits import MAX_PART
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import Commit, encode_key
from meshrt.durable.store.shards import shard_of
from meshrt.values.panic import Panic
from tests.unit.durable.entities.entity_cluster import Cluster, Node, cast, complete

BOX = ("Box", "a")
OTHER = ("Box", "b")
LARGE = bytes(1 << 19)


def schedule(turn: Turn, state: Any, after: int, name: bytes | None, item: Any) -> Any:
    cast(turn, BOX, "add", item, after=after, timer=name)
    return state, None


def send(turn: Turn, state: Any, handler: str, arguments: tuple[Any, ...]) -> Any:
    cast(turn, BOX, handler, *arguments)
    return state, None


def post(turn: Turn, state: Any, key: str, count: int, padding: bytes) -> Any:
    for number in range(count):
        cast(turn, ("Box", key), "note", number, padding)
    return state, None


def scatter(turn: Turn, state: Any, casts: tuple[tuple[Any, ...], ...]) -> Any:
    for target, handler, *arguments in casts:
        cast(turn, target, handler, *arguments)
    return state, None


def crash(_turn: Turn, _state: Any) -> Any:
    raise Panic("crash")


HANDLERS: dict[str, Any] = {
    "add": lambda _turn, state, item: ((*state, item), len(state) + 1),
    "get": lambda _turn, state: (state, state),
    "grow": lambda _turn, state: ((*state, bytes(MAX_PART)), None),
    "leak": lambda _turn, state: ((*state, 1), print),
    "delete": lambda turn, state: (state, turn.delete()),
    "cancel": lambda turn, state, name: (state, turn.cancel(name)),
    "schedule": schedule,
    "send": send,
    "post": post,
    "scatter": scatter,
    "note": lambda _turn, state, number, _padding: ((*state, number), None),
    "fill": lambda _turn, state: ((*state, 0), bytes(1000)),
    "drop": lambda _turn, state, _item: (state, None),
    "crash": crash,
}


def ask(node: Node, handler: str, *arguments: Any, **options: Any) -> tuple[int | None, Any]:
    return node.cluster.outcome(node.call(BOX, handler, *arguments, **options))


def rows(cluster: Cluster) -> list[Any]:
    return list(complete(cluster.store.load([("Box", encode_key("a"))], []))[0])


def cast_all(node: Node, *casts: tuple[Any, ...]) -> None:
    """Commit casts, each given as target, handler and arguments, in one turn of a third entity."""
    assert node.cluster.outcome(node.call(("Box", "sender"), "scatter", casts))[0] == protocol.OK


def shard(target: tuple[str, str]) -> str:
    return shard_of(target[0], encode_key(target[1]))


def neighbour(target: tuple[str, str]) -> tuple[str, str]:
    """Return another entity in the same shard."""
    others = ((target[0], f"neighbour {number}") for number in range(10_000))
    return next(other for other in others if shard(other) == shard(target))


def writes_box(commit: Commit) -> bool:
    return any(row.key == encode_key(BOX[1]) for row in commit.states)
