import sys
from collections import defaultdict


def word(n):
    letters = "aenrst"
    return "".join(letters[i % 6] for i in (n, n // 6, n // 36, n // 216))


def run(size):
    words = dict.fromkeys(word(n * 7919 % 10007) for n in range(size))
    groups = defaultdict(list)
    for found in words:
        groups["".join(sorted(found))].append(found)
    return "\n".join(sorted(" ".join(sorted(group)) for group in groups.values() if len(group) > 1))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
