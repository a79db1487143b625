"""Allocate a JSON cloud bill to teams by tag, share untagged costs, and write JSON statements."""

import json
import sys
from collections import Counter, defaultdict
from typing import Any

PRODUCTS = [("compute", 9), ("storage", 2), ("database", 21), ("traffic", 5)]
TEAMS = ["shop", "search", "data", "mobile", "support", "platform", "finance"]

Document = dict[str, Any]


def item_json(n: int) -> Document:
    product, price = PRODUCTS[n % 4]
    tags = {"stage": "test"} if n % 9 == 0 else {"stage": "live", "team": TEAMS[n * 3 % 7]}
    return {
        "resource": f"{product}-{n}",
        "product": product,
        "usage": {"hours": 24 + n * n % 697, "cents_per_hour": price},
        "credit": n % 40 if n % 6 == 0 else None,
        "tags": tags,
    }


def cost(item: Document) -> int:
    usage = item["usage"]
    cents: int = usage["hours"] * usage["cents_per_hour"] - (item["credit"] or 0)
    return cents


def total(items: list[Document]) -> int:
    return sum(cost(item) for item in items)


def statement(team: str, items: list[Document], tagged: int, untagged: int) -> Document:
    own = total(items)
    shared = untagged * own // tagged
    products: Counter[str] = Counter()
    for item in items:
        products[item["product"]] += cost(item)
    return {
        "team": team,
        "products": products,
        "dearest": [item["resource"] for item in sorted(items, key=cost, reverse=True)[:3]],
        "shared": shared,
        "total": own + shared,
    }


def run(size: int) -> str:
    items = json.loads(json.dumps([item_json(n) for n in range(size)]))
    by_team = defaultdict(list)
    for item in items:
        by_team[item["tags"].get("team")].append(item)
    untagged = total(by_team.pop(None, []))
    tagged = sum(total(group) for group in by_team.values())
    statements = [statement(team, group, tagged, untagged) for team, group in by_team.items()]
    return json.dumps(statements, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
