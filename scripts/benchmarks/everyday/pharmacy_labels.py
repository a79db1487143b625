"""Expand prescription shorthand such as "2 tab po tid pc", and wrap it for pharmacy labels."""

import sys

WIDTH = 30
DRUGS = [
    "amoxicillin 500 mg",
    "ibuprofen 400 mg",
    "metformin 850 mg",
    "prednisolone 5 mg",
    "omeprazole 20 mg",
]
FORMS = {"tab": "tablet", "cap": "capsule", "gtt": "drop"}
PHRASES = {
    "po": "by mouth",
    "sl": "under the tongue",
    "qd": "once a day",
    "bid": "twice a day",
    "tid": "three times a day",
    "ac": "before meals",
    "pc": "after meals",
    "prn": "when needed",
}


def shorthand(n: int) -> str:
    form = ["tab", "cap", "TAB", "gtt"][n % 4]
    route = ["po", "p.o.", "sl"][n % 7 % 3]
    often = ["qd", "b.i.d.", "TID", "q6h", "q12h"][n * n % 13 % 5]
    extra = ["ac", "pc", "prn for pain", "with water", ""][n % 11 % 5]
    return f"{1 + n % 3} {form} {route} {often} {extra} x{3 + n % 12}d"


def spell(word: str, plural: bool) -> str:
    middle = word[1:-1]
    if word in FORMS:
        return FORMS[word] + ("s" if plural else "")
    if word.startswith("q") and word.endswith("h") and middle.isdigit():
        return f"every {middle} hours"
    if word.startswith("x") and word.endswith("d") and middle.isdigit():
        return f"for {middle} days"
    return PHRASES.get(word, word)


def directions(text: str) -> str:
    words = text.lower().replace(".", "").split()
    plural = words[0] != "1"
    return f"Take {' '.join(spell(word, plural) for word in words)}."


def wrap(text: str) -> list[str]:
    line, *words = text.split()
    lines = []
    for word in words:
        if len(line) + 1 + len(word) <= WIDTH:
            line = f"{line} {word}"
        else:
            lines.append(line)
            line = word
    return [*lines, line]


def label(n: int) -> str:
    heading = f"No. {1000 + n} {DRUGS[n % 5].upper()}"
    lines = [heading, *wrap(directions(shorthand(n)))]
    return "\n".join(f"| {line:<{WIDTH}} |" for line in lines)


def run(size: int) -> str:
    labels = [label(n) for n in range(size)]
    tall = sum(text.count("\n") >= 3 for text in labels)
    letters = sum(map(len, labels))
    shown = "\n\n".join(labels[:5])
    return f"{shown}\n{tall} need the large label, {letters} characters in all"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
