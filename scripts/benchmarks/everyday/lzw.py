import sys


def story(size):
    words = [
        "the",
        "quick",
        "river",
        "runs",
        "under",
        "an",
        "old",
        "stone",
        "bridge",
        "and",
        "past",
        "seven",
        "mills",
    ]
    return " ".join(words[(n * n + n // 7) % len(words)] for n in range(size))


def compress(text, alphabet):
    table = {char: code for code, char in enumerate(alphabet)}
    phrase = ""
    codes = []
    for char in text:
        longer = phrase + char
        if longer in table:
            phrase = longer
        else:
            codes.append(table[phrase])
            table[longer] = len(table)
            phrase = char
    codes.append(table[phrase])
    return codes


def restore(codes, alphabet):
    table = list(alphabet)
    pieces = [table[codes[0]]]
    for code in codes[1:]:
        previous = pieces[-1]
        # A code may refer to the phrase that it is about to define.
        phrase = table[code] if code < len(table) else previous + previous[0]
        table.append(previous + phrase[0])
        pieces.append(phrase)
    return "".join(pieces)


def run(size):
    text = story(size)
    alphabet = " abcdefghijklmnopqrstuvwxyz"
    codes = compress(text, alphabet)
    verdict = "intact" if restore(codes, alphabet) == text else "damaged"
    return f"{len(text)} characters in {len(codes)} codes with the sum {sum(codes)}, {verdict}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
