import csv
import io
import sys
from collections import defaultdict
from dataclasses import dataclass
from itertools import pairwise


@dataclass
class Reading:
    meter: str
    address: str
    month: int
    kwh: int


def export(size):
    lines = ["meter,address,month,kwh"]
    for n in range(size * 12):
        meter, month = n % size, n // size * 5 % 12
        kwh = "unread" if n % 53 == 7 else month * (150 + meter * 37 % 300) + n % 90
        lines.append(f'M{meter},"{meter % 80 + 1}, Mill Road",{month + 1},{kwh}')
    return "\n".join(lines)


def cents(kwh):
    if kwh <= 100:
        return kwh * 22
    if kwh <= 300:
        return 2200 + (kwh - 100) * 28
    return 7800 + (kwh - 300) * 35


def bill(meter, readings):
    ordered = sorted(readings, key=lambda r: (r.month, r.kwh))
    used = [later.kwh - earlier.kwh for earlier, later in pairwise(ordered)]
    peak = max(used, default=0)
    return [meter, ordered[0].address, sum(used), peak, sum(cents(kwh) for kwh in used)]


def run(size):
    by_meter = defaultdict(list)
    for row in csv.DictReader(io.StringIO(export(size))):
        try:
            reading = Reading(row["meter"], row["address"], int(row["month"]), int(row["kwh"]))
        except ValueError:
            continue
        by_meter[reading.meter].append(reading)
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["meter", "address", "kwh", "peak", "cents"])
    writer.writerows(bill(meter, readings) for meter, readings in by_meter.items())
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
