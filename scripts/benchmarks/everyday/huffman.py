import sys
from collections import Counter
from dataclasses import dataclass


@dataclass
class Leaf:
    letter: str


@dataclass
class Branch:
    left: "Leaf | Branch"
    right: "Leaf | Branch"


def prose(size):
    words = [
        "the",
        "quick",
        "brown",
        "fox",
        "jumps",
        "over",
        "a",
        "lazy",
        "dog",
        "and",
        "then",
        "it",
        "sleeps",
    ]
    return " ".join(words[(n * n + n // 3) % 13] for n in range(size))


def combine(forest):
    while len(forest) > 1:
        (a, left), (b, right), *forest = sorted(forest, key=lambda entry: entry[0])
        forest.append((a + b, Branch(left, right)))
    return forest[0][1]


def codes(tree, prefix):
    if isinstance(tree, Leaf):
        return {tree.letter: prefix}
    return codes(tree.left, prefix + "0") | codes(tree.right, prefix + "1")


def unpack(bits, root):
    letters = []
    node = root
    for bit in bits:
        node = node.left if bit == "0" else node.right
        if isinstance(node, Leaf):
            letters.append(node.letter)
            node = root
    return "".join(letters)


def run(size):
    text = prose(size)
    tree = combine([(count, Leaf(letter)) for letter, count in Counter(text).items()])
    table = codes(tree, "")
    bits = "".join(table[letter] for letter in text)
    return f"{len(bits)} bits, from {bits[:40]}: {unpack(bits, tree)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
