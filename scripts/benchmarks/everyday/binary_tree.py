import sys


class Node:
    def __init__(self, value):
        self.left = None
        self.value = value
        self.right = None


def insert(node, value):
    if node is None:
        return Node(value)
    if value < node.value:
        node.left = insert(node.left, value)
    else:
        node.right = insert(node.right, value)
    return node


def depth(node):
    return 0 if node is None else 1 + max(depth(node.left), depth(node.right))


def total(node):
    return 0 if node is None else total(node.left) + node.value + total(node.right)


def items(node):
    return [] if node is None else [*items(node.left), node.value, *items(node.right)]


def run(size):
    tree = None
    for n in range(size):
        tree = insert(tree, n * 7919 % 10007)
    return f"{depth(tree)} deep, {total(tree)} in all, the least is {items(tree)[0]}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
