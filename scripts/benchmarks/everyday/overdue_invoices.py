import sys
from collections import Counter, defaultdict
from dataclasses import dataclass
from enum import Enum, auto


@dataclass
class Invoice:
    customer: str
    due: int
    cents: int


class Age(Enum):
    CURRENT = auto()
    LATE = auto()
    VERY_LATE = auto()
    DOUBTFUL = auto()


def age(days):
    if days <= 0:
        return Age.CURRENT
    if days <= 30:
        return Age.LATE
    if days <= 90:
        return Age.VERY_LATE
    return Age.DOUBTFUL


def settle(invoices, paid):
    for i, oldest in enumerate(invoices):
        if oldest.cents > paid:
            oldest.cents -= paid
            return invoices[i:]
        paid -= oldest.cents
    return []


def run(size):
    today = 180
    customers = size // 12 + 1
    invoices = [
        Invoice(f"Customer {n * 7 % customers}", n * 53 % 210, 2000 + n * 7919 % 90000)
        for n in range(size)
    ]
    payments = [
        (f"Customer {n * n % customers}", 1000 + n * 4409 % 60000) for n in range(size // 2)
    ]
    paid = Counter()
    for customer, cents in payments:
        paid[customer] += cents
    by_customer = defaultdict(list)
    for invoice in invoices:
        by_customer[invoice.customer].append(invoice)
    owed = Counter()
    for customer, own in by_customer.items():
        for invoice in settle(sorted(own, key=lambda invoice: invoice.due), paid[customer]):
            owed[customer, age(today - invoice.due)] += invoice.cents
    ranked = sorted(by_customer, key=lambda name: (-owed[name, Age.DOUBTFUL], name))
    return "\n".join(
        f"{name:16}" + "".join(f"{owed[name, bucket]:12,}" for bucket in Age) for name in ranked
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
