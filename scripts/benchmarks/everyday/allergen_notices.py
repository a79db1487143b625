"""Capitalize the allergens in a bakery's ingredient lists, and check claims such as "vegan"."""

import re
import sys
from collections import Counter
from dataclasses import dataclass

INGREDIENTS = [
    "wheat flour",
    "sugar",
    "salted butter",
    "free-range eggs",
    "sea salt",
    "rye flour (12%)",
    "roasted hazelnuts",
    "yeast",
    "rapeseed oil",
    "sesame seeds",
    "dark chocolate (cocoa, soya lecithin)",
    "water",
    "buckwheat",
    "whey powder",
    "nutmeg",
    "ground almonds",
    "dried apricots",
]
ALLERGENS = {
    "wheat": "gluten",
    "rye": "gluten",
    "butter": "milk",
    "whey": "milk",
    "eggs": "egg",
    "hazelnuts": "nuts",
    "almonds": "nuts",
    "sesame": "sesame",
    "soya": "soya",
}
RULED_OUT = {"vegan": ["milk", "egg"], "gluten-free": ["gluten"], "nut-free": ["nuts"]}
WORD = re.compile(r"[A-Za-z]+")


@dataclass
class Notice:
    name: str
    text: str
    groups: list[str]
    false_claims: list[str]


def description(n: int) -> str:
    claim = ["Vegan", "Fresh", "Gluten-free", "Nut-free vegan", "Rustic"][n % 5]
    kind = ["loaf", "bun", "tart"][n % 3]
    parts = [INGREDIENTS[(n + k * (1 + n % 16)) % 17] for k in range(3 + n % 7)]
    return f"{claim} {kind} {n}: {', '.join(parts).capitalize()}."


def emphasise(word: str) -> str:
    return word.upper() if word.lower() in ALLERGENS else word


def notice(line: str) -> Notice:
    name, listed = line.split(": ", 1)
    groups = sorted({ALLERGENS[word] for word in WORD.findall(listed.lower()) if word in ALLERGENS})
    false_claims = [
        claim
        for claim in name.lower().split()
        if any(group in groups for group in RULED_OUT.get(claim, []))
    ]
    marked = WORD.sub(lambda found: emphasise(found[0]), listed)
    warning = f"Contains {', '.join(groups)}." if groups else "No allergens."
    return Notice(name, f"{name}: {marked} {warning}", groups, false_claims)


def run(size: int) -> str:
    notices = [notice(description(n)) for n in range(size)]
    counts = Counter(group for n in notices for group in n.groups)
    totals = [f"{group}: {count}" for group, count in sorted(counts.items())]
    wrong = [f"{n.name} is not {' or '.join(n.false_claims)}" for n in notices if n.false_claims]
    shown = [n.text for n in notices[:6]]
    return "\n".join([*shown, *totals, *wrong[:6], f"{len(wrong)} wrongly named"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
