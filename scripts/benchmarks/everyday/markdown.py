import sys
from dataclasses import dataclass


@dataclass
class Heading:
    level: int
    text: str


@dataclass
class Bullets:
    items: list[str]


@dataclass
class Paragraph:
    text: str


def document(size):
    sections = []
    for n in range(size):
        items = "\n".join(f"- step {i} takes **{n * i % 60}** minutes" for i in range(n % 4 + 1))
        prose = f"Salt & pepper go in **first**,\nwhile the heat is < {n % 200} degrees."
        sections.append(f"{'#' * (n % 3 + 1)} Recipe {n}\n\n{prose}\n\n{items}")
    return "\n\n".join(sections)


def parse(chunk):
    if chunk.startswith("#"):
        marks, text = chunk.split(" ", 1)
        return Heading(len(marks), text)
    if chunk.startswith("- "):
        return Bullets([line.removeprefix("- ") for line in chunk.splitlines()])
    return Paragraph(" ".join(chunk.splitlines()))


def inline(text):
    pieces = text.replace("&", "&amp;").replace("<", "&lt;").split("**")
    return "".join(f"<b>{piece}</b>" if i % 2 == 1 else piece for i, piece in enumerate(pieces))


def render(block):
    match block:
        case Heading(level, text):
            return f"<h{level}>{inline(text)}</h{level}>"
        case Paragraph(text):
            return f"<p>{inline(text)}</p>"
        case Bullets(items):
            rows = "".join(f"<li>{inline(item)}</li>" for item in items)
            return f"<ul>{rows}</ul>"


def run(size):
    return "\n".join(render(parse(chunk)) for chunk in document(size).split("\n\n"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
