import sys
from dataclasses import dataclass, field

SYLLABLES = ["ba", "con", "de", "for", "in", "ka", "lo", "mer", "pre", "ti", "un"]


@dataclass
class Trie:
    searches: int = 0
    children: dict = field(default_factory=dict)


def query(n):
    return "".join(SYLLABLES[(n * n * (i + 1) + n // 7 * i) % 127 % 11] for i in range(2 + n % 3))


def insert(trie, word):
    for letter in word:
        if letter not in trie.children:
            trie.children[letter] = Trie()
        trie = trie.children[letter]
    trie.searches += 1


def completions(trie, prefix):
    found = [(prefix, trie.searches)] if trie.searches else []
    for letter, child in trie.children.items():
        found += completions(child, prefix + letter)
    return found


def suggest(trie, prefix):
    for letter in prefix:
        if letter not in trie.children:
            return []
        trie = trie.children[letter]
    ranked = sorted(completions(trie, prefix), key=lambda pair: (-pair[1], pair[0]))
    return [word for word, _ in ranked[:3]]


def run(size):
    trie = Trie()
    for n in range(size):
        insert(trie, query(n))
    lines = []
    for n in range(size // 20):
        prefix = query(size + n * 3)[: 3 + n % 4]
        lines.append(f"{prefix}: {', '.join(suggest(trie, prefix))}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
