import sys

WORDS = ["Grüße", "from", "the", "café", "where", "2+2=4", "and", "crème", "costs", "£3", "today"]


def letter(size):
    return "\n".join(
        " ".join(WORDS[(n * 7 + i * i + i // 3) % 11] for i in range(20 + n % 25))
        for n in range(size)
    )


def escape(char):
    if " " <= char <= "~" and char != "=":
        return char
    return f"={ord(char):02X}"


def encode_line(line):
    full = []
    current = ""
    for char in line:
        piece = escape(char)
        if len(current) + len(piece) > 75:
            full.append(current)
            current = piece
        else:
            current += piece
    full.append(current)
    return "=\n".join(full)


def unescape(piece):
    return chr(int(piece[:2], 16)) + piece[2:]


def decode(text):
    first, *rest = text.replace("=\n", "").split("=")
    return first + "".join(unescape(piece) for piece in rest)


def run(size):
    text = letter(size)
    encoded = "\n".join(encode_line(line) for line in text.splitlines())
    verdict = "intact" if decode(encoded) == text else "damaged"
    return f"{encoded}\n{len(text)} -> {len(encoded)}, {verdict}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
