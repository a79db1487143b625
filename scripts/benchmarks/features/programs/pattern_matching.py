"""Build events of a sum type and dispatch on them."""

from dataclasses import dataclass


@dataclass
class Click:
    x: int
    y: int


@dataclass
class Key:
    name: str


@dataclass
class Scroll:
    by: int


def event(i: int) -> Click | Key | Scroll | None:
    match i % 4:
        case 0:
            return Click(i % 100, i % 37)
        case 1:
            return Key("q" if i % 3 == 0 else "a")
        case 2:
            return Scroll(i % 9 - 4)
    return None


def weight(e: Click | Key | Scroll | None) -> int:
    match e:
        case Click(x, y):
            return 1 if x == 0 else x - y if x > y else y
        case Key(name):
            return 50 if name == "q" else 2
        case Scroll(by):
            return by * 3
    return 0


def run(n: int) -> str:
    events = [event(i) for i in range(n)]
    return str(sum(map(weight, events)))
