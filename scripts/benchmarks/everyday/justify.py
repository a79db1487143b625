import sys


def wrapped(words, width):
    lines = []
    line = ""
    for word in words:
        longer = f"{line} {word}" if line else word
        if len(longer) <= width:
            line = longer
        else:
            lines.append(line)
            line = word
    return [*lines, line]


def justified(line, width):
    words = line.split()
    gaps = len(words) - 1
    if gaps == 0:
        return line
    spaces, extra = divmod(width - len(line), gaps)
    result = ""
    for i, word in enumerate(words[:-1]):
        result += word + " " * (1 + spaces + (i < extra))
    return result + words[-1]


def run(size):
    words = ["abcdefghijkl"[: n * n % 11 + 1] for n in range(size)]
    return "\n".join(justified(line, 60) for line in wrapped(words, 60))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
