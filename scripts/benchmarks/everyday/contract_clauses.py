"""Number a contract's clauses, fill in references and parties, and add a table of contents."""

import re
import sys

TOPICS = ["Payment", "Delivery", "Liability", "Notices", "Warranty", "Termination", "Audit"]
SENTENCES = [
    "The SUPPLIER shall perform its duties with reasonable care and without undue delay.",
    "Nothing in this clause limits the rights of the CUSTOMER under the applicable law.",
    "Any change must be agreed in writing and signed on behalf of both parties.",
    "Costs that arise from it are borne by the SUPPLIER, unless the CUSTOMER caused them.",
    "This duty continues for two years after the agreement has ended.",
]


def clause(n: int, size: int) -> str:
    depth = [1, 2, 2, 3, 3, 2, 3][n % 7]
    body = " ".join(SENTENCES[k * 3 % 5] for k in range(n, n + 2 + n % 3))
    return (
        f"{'=' * depth} c{n} {TOPICS[n // 3 % 7]}\n{body}\n"
        f"This is subject to [[c{n * 31 % (size + 5)}]].\n"
    )


def advance(counters: list[int], depth: int) -> list[int]:
    last = counters[depth - 1] if depth <= len(counters) else 0
    return [*counters[: depth - 1], last + 1]


def reference(numbers: dict[str, str], key: str) -> str:
    return f"clause {numbers[key]}" if key in numbers else f"[MISSING {key}]"


def run(size: int) -> str:
    draft = "\n".join(clause(n, size) for n in range(size))
    counters: list[int] = []
    numbers = {}
    contents = []
    lines = []
    for line in draft.splitlines():
        if not line.startswith("="):
            lines.append(line)
            continue
        marks, key, title = line.split()
        counters = advance(counters, len(marks))
        number = ".".join(map(str, counters))
        numbers[key] = number
        contents.append(f"{'  ' * (len(marks) - 1)}{number} {title}")
        lines.append(f"{number} {title.upper()}")
    linked = re.sub(r"\[\[(\w+)\]\]", lambda found: reference(numbers, found[1]), "\n".join(lines))
    text = linked.replace("SUPPLIER", "Contractor").replace("CUSTOMER", "Council")
    footer = f"{len(text.split())} words, {text.count('[MISSING')} broken references"
    return "\n\n".join(["\n".join(contents), text, footer])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
