"""Interpret a phone menu script for many callers, and report their destinations and times."""

import sys
from collections import defaultdict
from dataclasses import dataclass

SCRIPT = """\
main: say 9 Press 1 for orders, 2 for bills
menu 1=orders 2=bills
retry 3 main
connect reception
orders: say 7 Press 1 for a new order, 0 to go back
menu 1=sales 0=main
retry 3 orders
sales: connect sales
bills: connect accounts"""


@dataclass
class Say:
    seconds: int


@dataclass
class Menu:
    choices: dict[str, str]


@dataclass
class Retry:
    limit: int
    target: str


@dataclass
class Connect:
    desk: str


Step = Say | Menu | Retry | Connect


def parse(words: list[str]) -> Step:
    match words:
        case ["say", seconds, *_]:
            return Say(int(seconds))
        case ["menu", *choices]:
            return Menu(dict(choice.split("=") for choice in choices))
        case ["retry", limit, target]:
            return Retry(int(limit), target)
        case ["connect", desk]:
            return Connect(desk)
    raise ValueError(f"unknown step: {' '.join(words)}")


def load(text: str) -> tuple[list[Step], dict[str, int]]:
    lines = [line.rpartition(": ") for line in text.splitlines()]
    labels = {label: at for at, (label, _, _) in enumerate(lines) if label}
    return [parse(step.split()) for _, _, step in lines], labels


def answer(steps: list[Step], labels: dict[str, int], keys: list[str]) -> tuple[str, int]:
    presses = iter(keys)
    at = retries = waited = 0
    while True:
        step = steps[at]
        at += 1
        match step:
            case Say(seconds):
                waited += seconds
            case Retry(limit, target) if retries < limit:
                retries += 1
                at = labels[target]
            case Menu(choices):
                key = next(presses, None)
                if key is None:
                    return "hung up", waited
                waited += 2
                if key in choices:
                    at = labels[choices[key]]
            case Connect(desk):
                return desk, waited


def run(size: int) -> str:
    steps, labels = load(SCRIPT)
    waits = defaultdict(list)
    for n in range(size):
        keys = [str((n * n // 7 + k * n // 3 + k) % 6) for k in range(2 + n % 6)]
        desk, seconds = answer(steps, labels, keys)
        waits[desk].append(seconds)
    return "\n".join(
        f"{desk}: {len(calls)} calls after {sum(calls) // len(calls)} s"
        for desk, calls in waits.items()
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
