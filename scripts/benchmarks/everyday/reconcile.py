import csv
import io
import sys
from collections import defaultdict


def invoices(size):
    lines = [f'INV-{n},"Firm {n % 40}, Ltd",{1000 + n * 7919 % 9000}' for n in range(size)]
    return "number,customer,cents\n" + "\n".join(lines)


def payments(size):
    lines = []
    for n in range(size):
        if n % 7 != 0:
            number = n - 1 if n % 11 == 0 else n
            discount = 150 if n % 5 == 0 else 0
            lines.append(f"2026-03-{n % 18 + 10},inv-{number},{1000 + n * 7919 % 9000 - discount}")
    return "date,reference,cents\n" + "\n".join(lines)


def verdict(due, paid):
    if paid == 0:
        return "unpaid"
    if paid < due:
        return "short"
    if paid > due:
        return "overpaid"
    return None


def run(size):
    received = defaultdict(int)
    for row in csv.DictReader(io.StringIO(payments(size))):
        received[row["reference"].upper()] += int(row["cents"])
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["number", "customer", "state", "open"])
    for row in csv.DictReader(io.StringIO(invoices(size))):
        due = int(row["cents"])
        paid = received.get(row["number"], 0)
        if state := verdict(due, paid):
            writer.writerow([row["number"], row["customer"], state, due - paid])
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
