import re
import sys

TEXT = (
    "we take the little boat across an unusually beautiful lake while "
    "everybody considers simple alternatives to rain"
)
VOCABULARY = TEXT.split()
VOWELS = re.compile(r"[aeiouy]+")
STOP = re.compile(r"[.?!]")
WORD = re.compile(r"[a-z]+")


def sentence(n):
    words = [
        VOCABULARY[(n * 5 + i * i + n // 4 * i) % len(VOCABULARY)] for i in range(4 + n * 7 % 11)
    ]
    return " ".join(words).capitalize() + "..?!"[n % 4]


def paragraph(n):
    return " ".join(sentence(n * 6 + i) for i in range(3 + n % 4))


def syllables(word):
    groups = len(VOWELS.findall(word))
    silent = word.endswith("e") and not word.endswith("le")
    return groups - 1 if silent and groups > 1 else groups


def verdict(ease):
    if ease >= 70:
        return "easy"
    if ease >= 40:
        return "fair"
    return "hard"


def review(text):
    sentences = sum(1 for part in STOP.split(text) if part.strip())
    words = WORD.findall(text.lower())
    counts = [syllables(word) for word in words]
    per_sentence = len(words) / sentences
    per_word = sum(counts) / len(words)
    ease = 206.835 - 1.015 * per_sentence - 84.6 * per_word
    long = sum(count >= 3 for count in counts)
    return f"{ease:.1f} ({verdict(ease)}), {len(words)} words, {long} of them long"


def run(size):
    text = "\n\n".join(paragraph(n) for n in range(size))
    return "\n".join(f"{i}: {review(part)}" for i, part in enumerate(text.split("\n\n"), 1))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
