import math
import sys
from collections import Counter, defaultdict

TOPICS = ["print", "scan", "mail", "login", "backup", "screen", "cable", "disk", "update"]
ENDINGS = ["", "er", "ing", "s", "box", "list", "log"]


def word(n):
    return TOPICS[n % 9] + ENDINGS[n // 9 % 7]


def article(n):
    words = [word((n * 31 + i * i * 7 + n * i) % 211 % (10 + n % 54)) for i in range(20 + n % 15)]
    return " ".join(words).capitalize()


def build_index(articles):
    index = defaultdict(list)
    for number, text in enumerate(articles):
        for term, count in Counter(text.lower().split()).items():
            index[term].append((number, count))
    return index


def search(index, total, query):
    scores = defaultdict(int)
    for term in query.split():
        if term not in index:
            continue
        postings = index[term]
        weight = math.floor(100 * math.log(total / len(postings)))
        for number, count in postings:
            scores[number] += count * weight
    return sorted(scores.items(), key=lambda hit: (-hit[1], hit[0]))[:3]


def run(size):
    index = build_index([article(n) for n in range(size)])
    lines = []
    for n in range(25):
        query = f"{word(n * 5)} {word(n * 11 + 3)} {word(n * n + 40)}"
        hits = ", ".join(f"#{number} ({score})" for number, score in search(index, size, query))
        lines.append(f"{query}: {hits}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
