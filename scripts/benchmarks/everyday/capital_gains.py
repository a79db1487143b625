import sys
from collections import defaultdict, deque
from dataclasses import dataclass


@dataclass
class Trade:
    day: int
    symbol: str
    shares: int
    cents: int


def trades(size):
    symbols = ["ACME", "BOLT", "CORE", "DUNE", "ECHO", "FERN", "GLOW"]
    result = []
    for n in range(size):
        shares = 10 + n * 13 % 40 if n % 5 < 3 else -(12 + n * 17 % 50)
        result.append(Trade(n, symbols[n % 7], shares, 2000 + n + n * 7919 % 700))
    return result


def sell(lots, sale, gains):
    wanted = -sale.shares
    while lots and wanted > 0:
        oldest = lots[0]
        sold = min(wanted, oldest.shares)
        term = "Long" if sale.day - oldest.day > 365 else "Short"
        gains[sale.day // 365, term] += sold * (sale.cents - oldest.cents)
        wanted -= sold
        oldest.shares -= sold
        if oldest.shares == 0:
            lots.popleft()


def run(size):
    holdings = defaultdict(deque)
    gains = defaultdict(int)
    for trade in trades(size):
        if trade.shares > 0:
            holdings[trade.symbol].append(trade)
        else:
            sell(holdings[trade.symbol], trade, gains)
    held = sum(lot.shares for lots in holdings.values() for lot in lots)
    lines = [f"{2000 + year} {term}: {cents:,}" for (year, term), cents in sorted(gains.items())]
    return f"{held} shares held\n" + "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
