import sys
from itertools import combinations

TEXT = "the river town grew mill trade bridge old king built a wall and market fell war came"
VOCABULARY = TEXT.split()


def essay(n):
    source = n - n % 3
    words = []
    for i in range(90):
        seed = n + 1000 if i % 13 == n % 13 else source
        words.append(
            VOCABULARY[(seed * 7919 + i * i * 31 + seed * i * 17) % 1009 % len(VOCABULARY)]
        )
    return " ".join(words).capitalize() + "."


def shingles(text):
    words = text.lower().replace(".", "").split()
    return {(words[i], words[i + 1], words[i + 2]) for i in range(len(words) - 2)}


def likeness(a, b):
    shared = len(a & b)
    return 100 * shared // (len(a) + len(b) - shared)


def run(size):
    prints = [shingles(essay(n)) for n in range(size)]
    copies = []
    for a, b in combinations(range(size), 2):
        percent = likeness(prints[a], prints[b])
        if percent >= 30:
            copies.append((percent, a, b))
    copies.sort(key=lambda copy: (-copy[0], copy[1], copy[2]))
    return "\n".join(f"essays {a} and {b}: {percent}% alike" for percent, a, b in copies)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
