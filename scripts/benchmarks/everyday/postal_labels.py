"""Normalize customer-entered addresses into postal labels, and count the unusable ones."""

import re
import sys

PEOPLE = ["ada lovell", "BEN OKAFOR", "cleo  smith-jones", "Dr. dan Weiss", "eve MARSH"]
STREETS = ["mill rd", "HIGH ST.", "station ave", "Old  Church Ln", "park road", "kings sq."]
TOWNS = ["leeds", "MILTON KEYNES", "York", "st albans"]
POSTCODES = ["ls14ap", "MK9 3eb", "yo1  7hh", "AL35DJ", "unknown", "ls2 9jt", "yo10 5DD"]
LONG_FORMS = {"rd": "road", "st": "street", "ave": "avenue", "ln": "lane", "sq": "square"}
POSTCODE = re.compile(r"([A-Z]{1,2}\d{1,2})(\d[A-Z]{2})")


def typed(n: int) -> str:
    parts = [
        PEOPLE[n % 5],
        f"{1 + n * 7 % 120} {STREETS[n // 3 % 6]}",
        TOWNS[n // 2 % 4],
        POSTCODES[n % 7],
    ]
    given = parts[1:] if n % 19 == 0 else parts
    return [", ", ",", " ,  "][n % 3].join(given)


def tidy_name(text: str) -> str:
    return " ".join(word.title() for word in text.replace(".", "").split())


def tidy_street(text: str) -> str:
    words = [word.removesuffix(".") for word in text.lower().split()]
    return " ".join(LONG_FORMS.get(word, word).title() for word in words)


def tidy_postcode(text: str) -> str | None:
    found = POSTCODE.fullmatch(text.replace(" ", "").upper())
    return f"{found[1]} {found[2]}" if found else None


def label(address: str) -> str | None:
    match address.split(","):
        case [name, street, town, postcode] if code := tidy_postcode(postcode):
            return "\n".join([tidy_name(name), tidy_street(street), town.strip().upper(), code])
        case _:
            return None


def run(size: int) -> str:
    addresses = [typed(n) for n in range(size)]
    labels = [text for address in addresses if (text := label(address))]
    return "\n\n".join(labels) + f"\n\n{size - len(labels)} addresses need a second look"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
