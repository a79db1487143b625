import sys


def shifted(letter, by):
    if "a" <= letter <= "z":
        return chr((ord(letter) - 97 + by) % 26 + 97)
    return letter


def caesar(text, by):
    return "".join(shifted(letter, by) for letter in text)


def reversed_words(line):
    return " ".join(reversed(line.split(" ")))


def run(size):
    lines = [f"line {n} says what the line before it said" for n in range(size)]
    secret = caesar("\n".join(reversed_words(line) for line in lines), 3)
    plain = [reversed_words(line) for line in caesar(secret, -3).splitlines()]
    return f"{str(plain == lines).lower()} {secret}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
