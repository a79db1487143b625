import sys
from collections import Counter


def text(size):
    return " ".join(f"Word{n * n % 997}," for n in range(size))


def clean(text):
    return text.lower().replace(",", "")


def run(size):
    counts = Counter(clean(text(size)).split())
    most = sorted(counts.items(), key=lambda item: (-item[1], item[0]))
    return "\n".join(f"{word}: {count}" for word, count in most[:10])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
