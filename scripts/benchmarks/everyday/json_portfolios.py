"""Read portfolios from JSON, and write the trades that rebalance them as JSON."""

import json
import sys
from collections import defaultdict
from dataclasses import dataclass
from typing import Any

FUNDS = [
    ("WRLD", "shares"),
    ("GOVT", "bonds"),
    ("EMRG", "shares"),
    ("GOLD", "metals"),
    ("CORP", "bonds"),
]
MIXES = ['{"shares": 70, "bonds": 25, "metals": 5}', '{"shares": 40, "bonds": 50, "metals": 10}']


@dataclass
class Holding:
    fund: str
    kind: str
    units: int
    price: int


def portfolio_text(n: int) -> str:
    holdings = []
    for k, (fund, kind) in enumerate(FUNDS[: 4 + n % 2]):
        amounts = f'"units": {10 + (n * 37 + k * k * 53) % 400}, "price": {9000 - k * 1700}'
        holdings.append(f'{{"fund": "{fund}", "kind": "{kind}", {amounts}}}')
    tolerance = '"tolerance": 10, ' if n % 3 == 0 else ""
    return (
        f'{{"owner": "client {n}", {tolerance}"target": {MIXES[n // 2 % 2]}, '
        f'"holdings": [{", ".join(holdings)}]}}'
    )


def worth(holdings: list[Holding]) -> int:
    return sum(h.units * h.price for h in holdings)


def advise(portfolio: dict[str, Any]) -> dict[str, Any]:
    """An asset class that has drifted too far is rebalanced through its largest holding."""
    everything = [Holding(**fields) for fields in portfolio["holdings"]]
    total = worth(everything)
    allowed = total * portfolio.get("tolerance", 5) // 100
    kinds = defaultdict(list)
    for holding in everything:
        kinds[holding.kind].append(holding)
    trades = []
    for kind, holdings in kinds.items():
        gap = total * portfolio["target"][kind] // 100 - worth(holdings)
        if abs(gap) > allowed:
            largest = max(holdings, key=lambda h: h.units * h.price)
            trades.append(
                {"fund": largest.fund, "units": max(int(gap / largest.price), -largest.units)}
            )
    return {"owner": portfolio["owner"], "worth": total, "trades": trades}


def run(size: int) -> str:
    text = f"[{', '.join(map(portfolio_text, range(size)))}]"
    due = [advice for advice in map(advise, json.loads(text)) if advice["trades"]]
    return json.dumps(due, separators=(",", ":"), sort_keys=True)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
