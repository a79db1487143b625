import csv
import io
import sys
from collections import defaultdict

PEOPLE = ["Ada", "Ben", "Cleo", "Dan", "Eva", "Finn", "Gus", "Hana", "Ivo", "Jo", "Kim"]


def person(n):
    return PEOPLE[n % 11]


def table(size):
    lines = ["payer,what,cents,shared_by"]
    for n in range(size):
        guests = ";".join(person(n * 3 + i * 2) for i in range(2 + n % 4))
        lines.append(
            f'{person(n * n + n // 5)},"Meal, day {n // 3}",{500 + n * 377 % 9000},{guests}'
        )
    return "\n".join(lines)


def book(balances, row):
    cents = int(row["cents"])
    guests = row["shared_by"].split(";")
    share, odd = divmod(cents, len(guests))
    balances[row["payer"]] += cents
    for i, guest in enumerate(guests):
        balances[guest] -= share + 1 if i < odd else share


def settle(balances):
    transfers = []
    while True:
        debtor = min(balances, key=balances.get)
        creditor = max(balances, key=balances.get)
        if balances[creditor] == 0:
            return transfers
        cents = min(-balances[debtor], balances[creditor])
        balances[debtor] += cents
        balances[creditor] -= cents
        transfers.append([debtor, creditor, cents])


def run(size):
    balances = defaultdict(int)
    for row in csv.DictReader(io.StringIO(table(size))):
        book(balances, row)
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["from", "to", "cents"])
    writer.writerows(settle(balances))
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
