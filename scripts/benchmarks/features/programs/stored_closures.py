"""Apply pricing rules, which are closures in structs, in a program that has processes."""

import time
from collections.abc import Callable
from dataclasses import dataclass


@dataclass
class Rule:
    applies: Callable[[int], bool]
    change: Callable[[int], int]


def discount(above: int, percent: int) -> Rule:
    return Rule(lambda cents: cents > above, lambda cents: cents - cents * percent // 100)


def audited(cents: int) -> int:
    time.sleep(0)
    return cents


def price(rules: list[Rule], cents: int) -> int:
    for rule in rules:
        if rule.applies(cents):
            cents = rule.change(cents)
    return cents


def run(n: int) -> str:
    audit = Rule(lambda cents: cents == 777, audited)
    rules = [discount(5000, 10), discount(2000, 5), audit, discount(100, 1)]
    return str(sum(price(rules, i * 31 % 9000) for i in range(n)))
