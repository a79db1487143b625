import sys


def command(n):
    match n % 5:
        case 0:
            return f'cp -r "My Files/report {n}.txt" /backup/day\\ {n % 31}'
        case 1:
            return f"grep -n 'total: \\d+ \"EUR\"' log{n}.txt   # look for sums"
        case 2:
            return f'git commit -m "Fix \\"issue {n}\\" again" --author=\'Ada L\''
        case 3:
            return f"echo one''two \"\" issue#{n} it\\'s"
        case _:
            return f"mv 'draft {n} final" if n % 3 == 0 else f"  tar  czf out{n}.tgz src docs"


def split(line):
    words = []
    word = None
    quote = None
    chars = iter(line)
    for char in chars:
        if word is None:
            if char == "#":
                break
            if char == " ":
                continue
            word = ""
        if char == "\\" and quote != "'":
            word += next(chars, char)
        elif char == quote:
            quote = None
        elif quote:
            word += char
        elif char in "'\"":
            quote = char
        elif char == " ":
            words.append(word)
            word = None
        else:
            word += char
    if quote:
        raise ValueError(f"no closing {quote}")
    if word is not None:
        words.append(word)
    return words


def run(size):
    lines = []
    for n in range(size):
        try:
            lines.append(" ".join(f"<{word}>" for word in split(command(n))))
        except ValueError as error:
            lines.append(f"line {n + 1}: {error}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
