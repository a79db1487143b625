import sys

WORDS = [
    "a",
    "an",
    "at",
    "in",
    "on",
    "no",
    "now",
    "here",
    "where",
    "the",
    "them",
    "me",
    "men",
    "sun",
    "day",
    "night",
    "to",
    "get",
    "her",
    "together",
    "nowhere",
    "sunday",
    "tonight",
    "theme",
    "other",
    "mother",
    "moth",
    "art",
    "start",
    "star",
    "rain",
    "train",
]


def hashtag(n):
    parts = [WORDS[(n * 7 + i * i * 5 + n // 9 * i) % len(WORDS)] for i in range(3 + n % 5)]
    typo = "q" if n % 11 == 10 else ""
    return "#" + "".join(parts) + typo


def split(text, dictionary, longest):
    best = {0: []}
    for stop in range(1, len(text) + 1):
        candidates = [
            [*best[start], text[start:stop]]
            for start in range(max(0, stop - longest), stop)
            if start in best and text[start:stop] in dictionary
        ]
        if candidates:
            best[stop] = min(candidates, key=len)
    return best.get(len(text))


def run(size):
    dictionary = set(WORDS)
    longest = max(len(word) for word in WORDS)
    lines = []
    for n in range(size):
        tag = hashtag(n)
        parts = split(tag.removeprefix("#"), dictionary, longest)
        if parts is None:
            lines.append(f"{tag} (unreadable)")
        else:
            lines.append("#" + "".join(part.capitalize() for part in parts))
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
