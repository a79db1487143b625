import csv
import io
import sys
from collections import Counter

MONTHS_SHOWN = 6


def order_line(n, size):
    month = n * 18 // size
    customer = (n * 7919 + n * n // 3) % (5 + n // 3)
    date = f"{2023 + month // 12}-{month % 12 + 1:02}-{10 + n % 18}"
    status = "refunded" if n % 14 == 5 else "paid"
    return f"{5000 + n},user{customer}@example.org,{date},{status}"


def month_of(date):
    return int(date[:4]) * 12 + int(date[5:7]) - 1


def label(month):
    return f"{month // 12}-{month % 12 + 1:02}"


def run(size):
    text = "order,customer,date,status\n" + "\n".join(order_line(n, size) for n in range(size))
    visits = [
        (row["customer"], month_of(row["date"]))
        for row in csv.DictReader(io.StringIO(text))
        if row["status"] == "paid"
    ]
    first = {}
    for customer, month in visits:
        first[customer] = min(first.get(customer, month), month)
    active = Counter((first[customer], month - first[customer]) for customer, month in set(visits))
    ages = range(1, MONTHS_SHOWN + 1)
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["cohort", "customers"] + [f"month {age}" for age in ages])
    for cohort in sorted(set(first.values())):
        joined = active[cohort, 0]
        shares = [f"{active[cohort, age] * 100 // joined}%" for age in ages]
        writer.writerow([label(cohort), joined, *shares])
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
