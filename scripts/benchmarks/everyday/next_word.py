import sys
from collections import Counter, defaultdict


def corpus(size):
    words = [
        "The",
        "ship",
        "sails",
        "at",
        "dawn,",
        "and",
        "the",
        "crew",
        "sings",
        "of",
        "home.",
        "A",
        "gull",
        "follows",
        "it",
        "far",
    ]
    return " ".join(words[(n * n // 7 + n // 5) % 16] for n in range(size))


def normal(word):
    return word.lower().removesuffix(",").removesuffix(".")


def learn(words):
    model = defaultdict(Counter)
    for first, second, third in zip(words, words[1:], words[2:], strict=False):
        model[first, second][third] += 1
    return model


def babble(model, pair, length):
    said = []
    for left in range(length, 0, -1):
        if pair not in model:
            break
        ranked = sorted(model[pair].items(), key=lambda entry: (-entry[1], entry[0]))
        word, _ = ranked[left % len(ranked)]
        said.append(word)
        pair = (pair[1], word)
    return said


def run(size):
    words = [normal(word) for word in corpus(size).split()]
    model = learn(words)
    said = babble(model, (words[0], words[1]), size // 5)
    return f"{len(model)} pairs: {' '.join(said)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
