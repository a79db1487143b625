"""Parse EDIFACT orders character by character, with escapes, then validate and total them."""

import sys

BUYERS = ["O?'Neill Stores", "Salt ?+ Pepper", "Corner Shop", "Why Not?? Ltd", "Depot?: North"]

Segment = list[list[str]]


def message(n: int) -> str:
    items = [
        f"LIN+{k + 1}++{40000 + n * 17 + k}:EN'"
        f"QTY+21:{1 + (n + k * 5) % 24}'PRI+AAA:{99 + n * k % 700}'"
        for k in range(1 + n % 4)
    ]
    count = 3 + 3 * len(items) + (1 if n % 14 == 0 else 0)
    return f"BGM+220+PO{n}'NAD+BY+{BUYERS[n % 5]}'{''.join(items)}UNT+{count}'"


def segments(source: str) -> list[Segment]:
    found: list[Segment] = []
    segment: Segment = []
    element: list[str] = []
    text = ""
    escaped = False
    for char in source:
        if escaped:
            text += char
            escaped = False
        elif char == "?":
            escaped = True
        elif char in ":+'":
            element.append(text)
            text = ""
            if char in "+'":
                segment.append(element)
                element = []
            if char == "'":
                found.append(segment)
                segment = []
        else:
            text += char
    return found


def describe(text: str) -> str:
    parts = segments(text)
    number = buyer = ""
    quantity = cents = 0
    for segment in parts:
        match segment:
            case [["BGM"], _, [reference]]:
                number = reference
            case [["NAD"], ["BY"], [name]]:
                buyer = name
            case [["QTY"], [_, amount]]:
                quantity = int(amount)
            case [["PRI"], [_, price]]:
                cents += quantity * int(price)
    if parts[-1] == [["UNT"], [str(len(parts))]]:
        return f"{number}: {cents} cents from {buyer}"
    return f"{number}: incomplete"


def run(size: int) -> str:
    return "\n".join(describe(message(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
