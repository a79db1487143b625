import sys

RULES = [
    ("S", "NP", "VP"),
    ("VP", "V", "NP"),
    ("VP", "VP", "PP"),
    ("NP", "Det", "N"),
    ("NP", "NP", "PP"),
    ("N", "Adj", "N"),
    ("PP", "P", "NP"),
]
NOUNS = ["dog", "park", "saw", "hill", "watch"]
VERBS = ["saw", "likes", "watch"]
PREPOSITIONS = ["in", "with", "near"]
LEXICON = {"N": NOUNS, "V": VERBS, "P": PREPOSITIONS, "Det": ["a"], "Adj": ["big"]}


def noun_phrase(n):
    return f"a big {NOUNS[n % 5]}" if n % 3 == 0 else f"a {NOUNS[n % 5]}"


def sentence(n):
    places = [f"{PREPOSITIONS[(n + i) % 3]} {noun_phrase(n * 7 + i)}" for i in range(1 + n % 4)]
    return f"{noun_phrase(n)} {VERBS[n % 3]} {noun_phrase(n // 2)} {' '.join(places)}"


def classes(word):
    return {symbol: 1 for symbol, members in LEXICON.items() if word in members}


def cell(chart, start, stop):
    counts = {}
    for middle in range(start + 1, stop):
        left, right = chart[start, middle], chart[middle, stop]
        for symbol, first, second in RULES:
            if first in left and second in right:
                counts[symbol] = counts.get(symbol, 0) + left[first] * right[second]
    return counts


def readings(words):
    count = len(words)
    chart = {(i, i + 1): classes(word) for i, word in enumerate(words)}
    for length in range(2, count + 1):
        for start in range(count - length + 1):
            chart[start, start + length] = cell(chart, start, start + length)
    return chart[0, count].get("S", 0)


def run(size):
    sentences = [sentence(n) for n in range(size)]
    return "\n".join(f"{text}: {readings(text.split())} readings" for text in sentences)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
