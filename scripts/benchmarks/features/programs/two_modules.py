"""Join sets with a union-find structure that is in another module."""


def root(parents: list[int], item: int) -> int:
    while parents[item] != item:
        parents[item] = parents[parents[item]]
        item = parents[item]
    return item


def join(parents: list[int], a: int, b: int) -> None:
    first = root(parents, a)
    parents[first] = root(parents, b)


def run(n: int) -> str:
    parents = list(range(n))
    for i in range(n):
        join(parents, i * 7 % n, i * i % n)
    return str(sum(parent == item for item, parent in enumerate(parents)))
