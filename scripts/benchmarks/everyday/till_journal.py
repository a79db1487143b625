"""Split a till journal into receipts, validate them, and print them in two columns."""

import re
import sys
from itertools import zip_longest

WIDTH = 32
GOODS = [
    "Wholemeal bread",
    "Milk 1 l",
    "Free-range eggs, box of twelve, large",
    "Apples",
    "Ground coffee",
    "Washing-up liquid",
    "Cheddar",
]
CUT = "\n--- cut ---\n"


def money(cents: int) -> str:
    return f"{cents // 100}.{cents % 100:02}"


def priced(text: str, cents: int) -> str:
    return text[: WIDTH - 9].ljust(WIDTH - 8) + money(cents).rjust(8)


def receipt(n: int) -> str:
    items = [(GOODS[(n + k * 3) % 7], 59 + (n * 37 + k * 211) % 840) for k in range(2 + n * n % 7)]
    total = sum(cents for _, cents in items) + (100 if n % 41 == 7 else 0)
    payment = "CASH" if n % 3 == 0 else f"CARD 4929{100000000000 + n * 7919}"
    lines = [priced(name, cents) for name, cents in items]
    return "\n".join(
        [f"CORNER SHOP, receipt {n}", *lines, "=" * WIDTH, priced("TOTAL", total), payment]
    )


def amount(line: str) -> int:
    return int(line[WIDTH - 8 : WIDTH].replace(".", ""))


def adds_up(text: str) -> bool:
    items, footer = text.split(f"\n{'=' * WIDTH}\n", 1)
    return sum(map(amount, items.splitlines()[1:])) == amount(footer.splitlines()[0])


def abreast(left: str, right: str = "") -> str:
    rows = zip_longest(left.splitlines(), right.splitlines(), fillvalue="")
    return "\n".join(f"{a:<{WIDTH}} | {b}".rstrip() for a, b in rows)


def run(size: int) -> str:
    journal = CUT.join(map(receipt, range(size)))
    masked = re.sub(r"CARD \d{12}(\d{4})", r"CARD ending \1", journal)
    receipts = masked.split(CUT)
    wrong = [text.splitlines()[0] for text in receipts if not adds_up(text)]
    pages = [abreast(*receipts[start : start + 2]) for start in range(0, len(receipts), 2)]
    archive = f"\n{'-' * (2 * WIDTH + 3)}\n".join(pages)
    lines = archive.count("\n") + 1
    counts = f"{len(archive)} characters, {lines} lines, {archive.count('CARD')} by card"
    return "\n".join([archive[:900], counts, *wrong])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
