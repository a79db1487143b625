"""Find the markdown schedule that maximizes revenue from seasonal stock, with memoization."""

import sys
from dataclasses import dataclass
from functools import cache

DISCOUNTS = [0, 15, 30, 50]
WEEKS = 10

# The revenue from a given week onward, and the discount in each of those weeks.
Outcome = tuple[int, list[int]]


@dataclass
class Article:
    name: str
    price: int
    stock: int
    appeal: int


def make_article(n: int) -> Article:
    return Article(
        name=f"{['coat', 'boots', 'scarf', 'jumper'][n % 4]} {n}",
        price=2000 + n * 1300 % 9000,
        stock=50 + n * 17 % 45,
        appeal=4 + n % 3,
    )


def demand(article: Article, week: int, discount: int) -> int:
    return article.appeal * (2 * WEEKS - week) * (100 + discount * 4) // (200 * WEEKS)


def advice(article: Article) -> str:
    @cache
    def best(week: int, stock: int, step: int) -> Outcome:
        """A lowered price never rises again. Leftover stock sells for a tenth of the price."""
        if week == WEEKS or stock == 0:
            return stock * article.price // 10, []
        options = []
        for following in range(step, len(DISCOUNTS)):
            discount = DISCOUNTS[following]
            sold = min(stock, demand(article, week, discount))
            later, plan = best(week + 1, stock - sold, following)
            takings = sold * article.price * (100 - discount) // 100 + later
            options.append((takings, [discount, *plan]))
        return max(options, key=lambda option: option[0])

    takings, plan = best(0, article.stock, 0)
    return f"{article.name}: {takings} with {' '.join(f'{discount}%' for discount in plan)}"


def run(size: int) -> str:
    return "\n".join(advice(make_article(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
