import csv
import io
import sys
from collections import defaultdict

CURRENCIES = ["USD", "GBP", "CHF", "SEK"]
KINDS = ["meal", "hotel", "taxi"]
DAILY_CAPS = {"meal": 6000, "hotel": 14_000, "taxi": 4500}


def rates_table():
    return "\n".join(
        f"{n // 4},{CURRENCIES[n % 4]},{7000 + n % 4 * 1500 + n * 37 % 300}"
        for n in range(240)
        if n // 4 % 7 < 5
    )


def receipt(n):
    amount = f"{5 + n * 53 % 120}.{10 + n * 7 % 90}"
    return (
        f'"Miller, no. '
        f'{n % 23}",{n // 50 % 60},{KINDS[n // 2 % 3]},{amount},{CURRENCIES[n * n // 5 % 4]}'
    )


def rate_on(rates, currency, day):
    while (currency, day) not in rates:
        day -= 1
    return rates[currency, day]


def money(cents):
    return f"{cents // 100}.{cents % 100:02}"


def run(size):
    rates = {
        (currency, int(day)): int(rate)
        for day, currency, rate in csv.reader(io.StringIO(rates_table()))
    }
    receipts = "\n".join(receipt(n) for n in range(size))
    spent = defaultdict(int)
    for person, day, kind, amount, currency in csv.reader(io.StringIO(receipts)):
        cents = int(amount.replace(".", "")) * rate_on(rates, currency, int(day)) // 10_000
        spent[person, day, kind] += cents
    claimed, refunded = defaultdict(int), defaultdict(int)
    for (person, _, kind), cents in spent.items():
        claimed[person] += cents
        refunded[person] += min(cents, DAILY_CAPS[kind])
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["person", "claimed", "refunded"])
    for person in sorted(claimed):
        writer.writerow([person, money(claimed[person]), money(refunded[person])])
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
