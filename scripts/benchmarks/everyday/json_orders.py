import json
import sys
from dataclasses import asdict, dataclass, replace


@dataclass
class Item:
    name: str
    cents: int
    count: int


@dataclass
class Order:
    id: int
    customer: str
    items: list[Item]


def orders(size):
    texts = []
    for n in range(size):
        items = ", ".join(
            f'{{"name": "thing {i}", "cents": {n * 7919 % 5000}, "count": {i + 1}}}'
            for i in range(n % 4 + 1)
        )
        texts.append(f'{{"id": {n}, "customer": "customer {n % 50}", "items": [{items}]}}')
    return f"[{', '.join(texts)}]"


def read(text):
    return [
        Order(order["id"], order["customer"], [Item(**item) for item in order["items"]])
        for order in json.loads(text)
    ]


def total(order):
    return sum(item.cents * item.count for item in order.items)


def discounted(order):
    return replace(order, items=[replace(item, cents=item.cents * 9 // 10) for item in order.items])


def run(size):
    large = [discounted(order) for order in read(orders(size)) if total(order) > 10000]
    text = json.dumps([asdict(order) for order in large], sort_keys=True, separators=(",", ":"))
    return f"{sum(total(order) for order in large)} {text}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
