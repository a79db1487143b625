import sys
from collections import defaultdict, deque
from dataclasses import dataclass


@dataclass
class Order:
    id: int
    buys: bool
    price: int
    shares: int


def make_order(n):
    buys = n * n % 7 < 2 or n % 11 == 3
    price = 95 + n * 7919 % 13 + n // 100 % 4
    return Order(n, buys, price, 10 + n * 37 % 90)


def best_price(order, others):
    if not others:
        return None
    best = min(others) if order.buys else max(others)
    crosses = best <= order.price if order.buys else best >= order.price
    return best if crosses else None


def place(order, own, others, trades):
    while order.shares > 0:
        price = best_price(order, others)
        if price is None:
            own[order.price].append(order)
            return
        level = others[price]
        oldest = level[0]
        shares = min(order.shares, oldest.shares)
        order.shares -= shares
        oldest.shares -= shares
        if oldest.shares == 0:
            level.popleft()
        if not level:
            del others[price]
        trades.append(f"{order.id} with {oldest.id}: {shares} at {price}")


def depth(side):
    return sum(order.shares for level in side.values() for order in level)


def run(size):
    orders = [make_order(n) for n in range(size)]
    bids, asks = defaultdict(deque), defaultdict(deque)
    trades = []
    for order in orders:
        if order.buys:
            place(order, bids, asks, trades)
        else:
            place(order, asks, bids, trades)
    return "\n".join([*trades, f"{depth(bids)} shares wanted, {depth(asks)} on offer"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
