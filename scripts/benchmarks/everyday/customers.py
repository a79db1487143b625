import sys
from collections import defaultdict
from dataclasses import dataclass


@dataclass
class Purchase:
    product: str
    cents: int


@dataclass
class Customer:
    name: str
    country: str
    purchases: list[Purchase]


def customers(size):
    result = []
    for n in range(size):
        purchases = [
            Purchase(f"product {(n + i) * 7 % 30}", (n + i) * 7919 % 2000) for i in range(n % 5)
        ]
        result.append(Customer(f"customer {n}", ["DE", "FR", "IT", "PL"][n * 7 % 4], purchases))
    return result


def run(size):
    totals = defaultdict(int)
    for customer in customers(size):
        if customer.country != "PL":
            for purchase in customer.purchases:
                if purchase.cents >= 100:
                    totals[purchase.product] += purchase.cents * 119 // 100
    return f"%{{{', '.join(f'{product} => {cents}' for product, cents in totals.items())}}}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
