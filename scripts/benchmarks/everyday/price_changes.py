import csv
import io
import sys
from dataclasses import dataclass


@dataclass
class Offer:
    title: str
    cents: int


def price_list(size, month):
    lines = ["supplier,article,title,cents"]
    for n in range(size):
        if (n + month) % 17 != 0:
            cents = 100 + n * 7919 % 9000 + month * (n % 4) * 15
            lines.append(f'S{n % 6},A-{n // 6},"Screw, {n % 40} mm",{cents}')
    return "\n".join(lines)


def read(text):
    return {
        (row["supplier"], row["article"]): Offer(row["title"], int(row["cents"]))
        for row in csv.DictReader(io.StringIO(text))
    }


def change(old, new):
    if old is None:
        return [new.title, "added", new.cents]
    if new is None:
        return [old.title, "dropped", ""]
    if old.cents != new.cents:
        return [new.title, f"up {(new.cents - old.cents) * 100 // old.cents}%", new.cents]
    return None


def run(size):
    previous = read(price_list(size, 1))
    current = read(price_list(size, 2))
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    writer.writerow(["supplier", "article", "title", "change", "cents"])
    for key in sorted(previous.keys() | current.keys()):
        if fields := change(previous.get(key), current.get(key)):
            writer.writerow([*key, *fields])
    return output.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
