"""Group sales by customer and summarize each group."""

from collections import Counter, defaultdict
from dataclasses import dataclass


@dataclass
class Sale:
    customer: str
    product: int
    cents: int


def run(n: int) -> str:
    sales = [Sale(f"c{i * 13 % (n // 5)}", i % 17, i % 900) for i in range(n)]
    groups = defaultdict(list)
    for sale in sales:
        groups[sale.customer].append(sale)
    totals = {
        c: (sum([s.cents for s in g]), len({s.product for s in g})) for c, g in groups.items()
    }
    popular = Counter([s.product for s in sales])
    cents, kinds = max(totals.values())
    return f"{len(totals)} {cents} {kinds} {popular[3]}"
