import sys
from dataclasses import dataclass

WEEKS = 26


@dataclass
class Article:
    name: str
    delivery_cost: int
    storage_cost: int
    demand: list[int]


def make_article(n):
    demand = [5 + (n * 17 + week * week * 7 + week * n) % 60 for week in range(WEEKS)]
    return Article(f"article {n}", 200 + n * 53 % 400, 1 + n % 4, demand)


def best_plans(article):
    best = [(0, 0)]
    for stop in range(1, WEEKS + 1):
        options = []
        for start in range(stop):
            before, _ = best[start]
            stored = sum((week - start) * article.demand[week] for week in range(start, stop))
            options.append((before + article.delivery_cost + article.storage_cost * stored, start))
        best.append(min(options))
    return best


def orders(demand, best, stop):
    found = []
    while stop > 0:
        _, start = best[stop]
        found.append(f"{sum(demand[start:stop])} in week {start + 1}")
        stop = start
    return found[::-1]


def run(size):
    lines = []
    for n in range(size):
        article = make_article(n)
        best = best_plans(article)
        cost, _ = best[-1]
        lines.append(
            f"{article.name} costs {cost}: {', '.join(orders(article.demand, best, WEEKS))}"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
