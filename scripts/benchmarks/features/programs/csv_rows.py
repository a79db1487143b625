"""Read CSV rows into structs and write CSV."""

import csv
import io
from dataclasses import dataclass


@dataclass
class Payment:
    id: int
    payee: str
    amount: float


def run(n: int) -> str:
    out = io.StringIO()
    csv.writer(out).writerows(
        [
            ["id", "payee", "amount"],
            *([str(i), f"Shop, no. {i % 40}", f"{i % 90}.5"] for i in range(n)),
        ]
    )
    rows = csv.DictReader(io.StringIO(out.getvalue()))
    payments = [Payment(int(row["id"]), row["payee"], float(row["amount"])) for row in rows]
    return f"{len(payments)} {sum(p.amount for p in payments):.1f}"
