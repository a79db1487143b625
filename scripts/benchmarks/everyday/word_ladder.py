"""Find the shortest word ladders, changing one letter at each step."""

import sys
from collections import defaultdict, deque

CONSONANTS = "bcdfghlmnprst"
VOWELS = "aeiou"


def made_up(n):
    code = (n * 7919 + n * n // 7) % 2535
    return (
        CONSONANTS[code % 13]
        + VOWELS[code // 13 % 5]
        + CONSONANTS[code // 65 % 13]
        + CONSONANTS[code // 845]
    )


def patterns(word):
    return [word[:i] + "_" + word[i + 1 :] for i in range(len(word))]


def path_to(word, came_from):
    path = []
    while word is not None:
        path.append(word)
        word = came_from[word]
    return path[::-1]


def search(start, goal, buckets):
    queue = deque([start])
    came_from = {start: None}
    while queue:
        word = queue.popleft()
        if word == goal:
            return path_to(word, came_from)
        for pattern in patterns(word):
            for other in buckets[pattern]:
                if other not in came_from:
                    came_from[other] = word
                    queue.append(other)
    return None


def run(size):
    words = list(dict.fromkeys(made_up(n) for n in range(size)))
    buckets = defaultdict(list)
    for word in words:
        for pattern in patterns(word):
            buckets[pattern].append(word)
    lines = []
    for i in range(4):
        start, goal = words[i], words[-1 - i]
        ladder = search(start, goal, buckets)
        lines.append(" > ".join(ladder) if ladder else f"no ladder from {start} to {goal}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
