"""Insert keys into a generic binary search tree, look them up and list them in order."""

from dataclasses import dataclass


@dataclass
class Branch:
    left: Branch | None
    key: int
    right: Branch | None


def insert(tree: Branch | None, key: int) -> Branch:
    if tree is None:
        return Branch(None, key, None)
    if key < tree.key:
        tree.left = insert(tree.left, key)
    elif key > tree.key:
        tree.right = insert(tree.right, key)
    return tree


def has(tree: Branch | None, key: int) -> bool:
    while tree is not None and tree.key != key:
        tree = tree.left if key < tree.key else tree.right
    return tree is not None


def in_order(tree: Branch | None) -> list[int]:
    return [] if tree is None else [*in_order(tree.left), tree.key, *in_order(tree.right)]


def run(n: int) -> str:
    tree = None
    for i in range(n):
        tree = insert(tree, i * 40503 % 65536)
    keys = in_order(tree)
    return f"{sum(has(tree, i * 7 % 65536) for i in range(n))} {keys[n // 2]}"
