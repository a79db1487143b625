import sys
from collections import defaultdict
from dataclasses import dataclass

FAMILIES = ["Okafor", "de Vries", "Lindqvist", "Tanaka", "Abel", "von Arx", "Moreau"]
GIVEN = ["Ada Marie", "Ben", "Cleo Jo", "Daniel", "Eva"]


@dataclass
class Author:
    family: str
    given: str


@dataclass
class Work:
    authors: list[Author]
    year: int
    title: str


def make_author(n):
    return Author(FAMILIES[n % 7], GIVEN[n // 7 % 5])


def make_work(n):
    topic = ["Tides", "Bees", "Glaciers", "Markets"][n % 4]
    authors = [make_author(n * 13 + i * 9) for i in range(n % 3 + 1)]
    article = ["The ", "A ", ""][n // 4 % 3]
    return Work(authors, 1995 + n * n % 29, f"{article}Study of {topic}, part {n}")


def short(author):
    initials = " ".join(name[0] + "." for name in author.given.split())
    return f"{author.family}, {initials}"


def order(work):
    names = [(a.family.lower(), a.given) for a in work.authors]
    return names, work.year, work.title.removeprefix("The ").removeprefix("A ").lower()


def entries(names, year, works):
    if len(works) == 1:
        return [f"{names} ({year}). {works[0].title}."]
    return [f"{names} ({year}{chr(97 + i % 26)}). {work.title}." for i, work in enumerate(works)]


def run(size):
    groups = defaultdict(list)
    for work in sorted(map(make_work, range(size)), key=order):
        groups[" & ".join(map(short, work.authors)), work.year].append(work)
    return "\n".join(
        entry for (names, year), works in groups.items() for entry in entries(names, year, works)
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
