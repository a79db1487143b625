"""Find cycles of debt between firms and cancel the amount common to each cycle."""

import sys
from collections import deque
from itertools import pairwise

Debts = dict[int, dict[int, int]]


def invoices(firms: int) -> Debts:
    debts = {}
    for firm in range(firms):
        region = firm // 20 * 20
        owed = {
            (region + (firm * 7 + k * k * 3) % 23) % firms: 100 + (firm * 53 + k * 171) % 900
            for k in range(1, 5)
        }
        owed.pop(firm, None)
        debts[firm] = owed
    return debts


def trail(reached_from: dict[int, int], firm: int) -> list[int]:
    firms = [firm]
    while firms[-1] in reached_from:
        firms.append(reached_from[firms[-1]])
    return firms[::-1]


def circle(debts: Debts, start: int) -> list[int] | None:
    """Find the shortest cycle from a firm back to itself by breadth-first search."""
    waiting = deque([start])
    reached_from: dict[int, int] = {}
    while waiting:
        firm = waiting.popleft()
        if start in debts[firm]:
            return [*trail(reached_from, firm), start]
        for creditor in debts[firm]:
            if creditor not in reached_from:
                reached_from[creditor] = firm
                waiting.append(creditor)
    return None


def cancel(debts: Debts, firms: list[int]) -> None:
    amount = min(debts[debtor][creditor] for debtor, creditor in pairwise(firms))
    for debtor, creditor in pairwise(firms):
        debts[debtor][creditor] -= amount
        if debts[debtor][creditor] == 0:
            del debts[debtor][creditor]


def summary(debts: Debts) -> str:
    amounts = [amount for owed in debts.values() for amount in owed.values()]
    return f"{len(amounts)} debts of {sum(amounts)} in all"


def run(size: int) -> str:
    debts = invoices(size)
    before = summary(debts)
    for firm in debts:
        while firms := circle(debts, firm):
            cancel(debts, firms)
    return f"before: {before}\nafter: {summary(debts)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
