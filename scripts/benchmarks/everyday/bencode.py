import sys


def torrent(n):
    files = []
    for i in range(n % 4 + 1):
        name = f"track{n * 7 + i}.ogg"
        files.append(f"d6:lengthi{n * 7919 % 100000 + i}e4:pathl5:music{len(name)}:{name}ee")
    return f"d8:announce11:tracker.org5:filesl{''.join(files)}e7:privatei{n % 2}ee"


def number(text, at, stop):
    total = 0
    while text[at] != stop:
        total = total * 10 + int(text[at])
        at += 1
    return total, at + 1


def string(text, at):
    length, start = number(text, at, ":")
    return text[start : start + length], start + length


def items(text, at):
    found = []
    while text[at] != "e":
        item, at = value(text, at)
        found.append(item)
    return found, at + 1


def table(text, at):
    found = {}
    while text[at] != "e":
        key, at = string(text, at)
        found[key], at = value(text, at)
    return found, at + 1


def value(text, at):
    match text[at]:
        case "i":
            return number(text, at + 1, "e")
        case "l":
            return items(text, at + 1)
        case "d":
            return table(text, at + 1)
        case _:
            return string(text, at)


def show(parsed):
    if isinstance(parsed, int):
        return str(parsed)
    if isinstance(parsed, str):
        return f"'{parsed}'"
    if isinstance(parsed, list):
        return "[" + ", ".join(show(item) for item in parsed) + "]"
    return "{" + ", ".join(f"{key}: {show(item)}" for key, item in parsed.items()) + "}"


def run(size):
    lines = []
    for n in range(size):
        parsed, _ = value(torrent(n), 0)
        lines.append(show(parsed))
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
