"""Price stock options on a binomial lattice, with and without early exercise."""

import math
import sys
from dataclasses import dataclass
from typing import Literal

SPOT = 100.0
INTEREST = 0.04
STEPS = 30


@dataclass
class Contract:
    right: Literal["call", "put"]
    strike: float
    years: float
    volatility: float

    def payoff(self, price: float) -> float:
        if self.right == "call":
            return max(price - self.strike, 0.0)
        return max(self.strike - price, 0.0)


def make_contract(n: int) -> Contract:
    return Contract(
        right="call" if n % 3 == 0 else "put",
        strike=float(85 + n * 5 % 35),
        years=(1 + n % 8) / 4,
        volatility=(15 + n * 7 % 25) / 100,
    )


def value(contract: Contract, early: bool) -> float:
    interval = contract.years / STEPS
    up = math.exp(contract.volatility * math.sqrt(interval))
    growth = math.exp(INTEREST * interval)
    chance = (growth - 1 / up) / (up - 1 / up)

    def exercised(step: int, rises: int) -> float:
        return contract.payoff(SPOT * up ** (2 * rises - step))

    later = [exercised(STEPS, rises) for rises in range(STEPS + 1)]
    for step in reversed(range(STEPS)):
        values = []
        for rises in range(step + 1):
            held = (chance * later[rises + 1] + (1 - chance) * later[rises]) / growth
            values.append(max(held, exercised(step, rises)) if early else held)
        later = values
    return later[0]


def quote(contract: Contract) -> str:
    prices = f"European {value(contract, False):.3f}, American {value(contract, True):.3f}"
    return f"{contract.right} at {contract.strike:.0f} for {contract.years:.2f} years: {prices}"


def run(size: int) -> str:
    return "\n".join(quote(make_contract(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
