"""Interpret housing benefit formulas for a set of households, before and after a reform."""

import sys
from dataclasses import dataclass

Facts = dict[str, int]


@dataclass
class Amount:
    value: int

    def evaluate(self, facts: Facts) -> int:
        return self.value


@dataclass
class Fact:
    name: str

    def evaluate(self, facts: Facts) -> int:
        return facts[self.name]


@dataclass
class Total:
    parts: list[Formula]

    def evaluate(self, facts: Facts) -> int:
        return sum(part.evaluate(facts) for part in self.parts)


@dataclass
class Least:
    parts: list[Formula]

    def evaluate(self, facts: Facts) -> int:
        return min(part.evaluate(facts) for part in self.parts)


@dataclass
class Excess:
    value: Formula
    limit: Formula

    def evaluate(self, facts: Facts) -> int:
        return max(0, self.value.evaluate(facts) - self.limit.evaluate(facts))


@dataclass
class Scaled:
    value: Formula
    factor: int
    per: int

    def evaluate(self, facts: Facts) -> int:
        return self.value.evaluate(facts) * self.factor // self.per


@dataclass
class IfAny:
    test: Formula
    then: Formula
    otherwise: Formula

    def evaluate(self, facts: Facts) -> int:
        return (self.then if self.test.evaluate(facts) > 0 else self.otherwise).evaluate(facts)


Formula = Amount | Fact | Total | Least | Excess | Scaled | IfAny


def rules(taper: int, per_child: int) -> dict[str, Formula]:
    return {
        "people": Total([Fact("adults"), Fact("children")]),
        "rent cap": Total([Amount(380), Scaled(Fact("people"), 95, 1)]),
        "needs": Total([Scaled(Fact("adults"), 420, 1), Scaled(Fact("children"), per_child, 1)]),
        "disregard": IfAny(Fact("children"), Amount(160), Amount(60)),
        "income": Total([Excess(Fact("wages"), Fact("disregard")), Fact("pension")]),
        "own share": Scaled(Excess(Fact("income"), Fact("needs")), taper, 100),
        "award": Excess(Least([Fact("rent"), Fact("rent cap")]), Fact("own share")),
        "paid": IfAny(Excess(Fact("savings"), Amount(16000)), Amount(0), Fact("award")),
    }


def assess(law: dict[str, Formula], household: Facts) -> int:
    facts = dict(household)
    for name, formula in law.items():
        facts[name] = formula.evaluate(facts)
    return facts["paid"]


def household(n: int) -> Facts:
    retired = n % 5 == 0
    return {
        "adults": 1 + n % 2,
        "children": 0 if retired else n * n % 7 % 4,
        "wages": 0 if retired else n * 613 % 2900,
        "pension": 700 + n * 37 % 900 if retired else 0,
        "savings": n * 7919 % 19000,
        "rent": 420 + n * 53 % 600,
    }


def run(size: int) -> str:
    households = [household(n) for n in range(size)]
    old_law, new_law = rules(65, 290), rules(55, 230)
    before = [assess(old_law, facts) for facts in households]
    after = [assess(new_law, facts) for facts in households]
    changes = [new - old for old, new in zip(before, after, strict=True)]
    gain = sum(change > 0 for change in changes)
    lose = sum(change < 0 for change in changes)
    return f"from {sum(before)} to {sum(after)} a month: {gain} gain, {lose} lose"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
