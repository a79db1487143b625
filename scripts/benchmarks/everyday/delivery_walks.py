"""Sort letters into delivery order: street by street, up the odd side and down the even side."""

import sys
from collections import Counter
from dataclasses import dataclass

WALKS = {
    "A": ["Mill Lane", "Church Street", "The Green", "Abbey Road"],
    "B": ["Station Road", "Canal Side", "High Street"],
    "C": ["Park Avenue", "Elm Close", "Orchard Way", "Kings Drive"],
}
NAMES = ["Adams", "de Vries", "Khan", "MacLeod", "Osei", "Petrov", "van Dam", "Young", "Zhou"]


@dataclass
class Letter:
    street: str
    number: int
    suffix: str
    name: str
    signed: bool


def make_letter(n: int, streets: list[str]) -> Letter:
    mixed = (n * n * 17 + n * 7919) % 100003
    return Letter(
        street=streets[mixed % len(streets)],
        number=1 + mixed // 13 % 60,
        suffix=["", "", "", "a", "b"][mixed // 7 % 5],
        name=NAMES[n % 9],
        signed=n % 14 == 0,
    )


def address(letter: Letter) -> str:
    return f"{letter.number}{letter.suffix} {letter.street}"


def in_order(letters: list[Letter], streets: list[str]) -> list[Letter]:
    places = {street: place for place, street in enumerate(streets)}

    def position(letter: Letter) -> tuple[int, bool, int, str, bool, str]:
        even = letter.number % 2 == 0
        along = -letter.number if even else letter.number
        return (
            places[letter.street],
            even,
            along,
            letter.suffix,
            not letter.signed,
            letter.name.lower(),
        )

    return sorted((letter for letter in letters if letter.street in places), key=position)


def sheet(walk: str, letters: list[Letter]) -> list[str]:
    doors = Counter(map(address, letters))
    busiest = sorted(doors.items(), key=lambda item: (-item[1], item[0]))[:3]
    lines = [f"walk {walk}: {len(letters)} letters for {len(doors)} doors"]
    for start in range(0, len(letters), 50):
        bundle = letters[start : start + 50]
        signatures = sum(letter.signed for letter in bundle)
        lines.append(
            f"  from {bundle[0].name}, {address(bundle[0])} to "
            f"{address(bundle[-1])}: {signatures} to sign"
        )
    return lines + [f"  {count} for {door}" for door, count in busiest]


def run(size: int) -> str:
    all_streets = [street for streets in WALKS.values() for street in streets]
    letters = [make_letter(n, all_streets) for n in range(size)]
    return "\n".join(
        line for walk, streets in WALKS.items() for line in sheet(walk, in_order(letters, streets))
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
