import sys
from itertools import groupby


def packed(text):
    return "".join(f"{len(list(run))}{letter}" for letter, run in groupby(text))


def unpacked(text):
    result = []
    digits = ""
    for letter in text:
        if letter.isdigit():
            digits += letter
        else:
            result.append(letter * int(digits))
            digits = ""
    return "".join(result)


def run(size):
    text = "".join("abcd"[n % 4] * (n * n % 13 + 1) for n in range(size))
    short = packed(text)
    return f"{str(unpacked(short) == text).lower()} {short}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
