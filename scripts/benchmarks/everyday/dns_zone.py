"""Parse a DNS zone file into records, and report invalid lines."""

import sys
from collections import namedtuple

ORIGIN = "example.org."
UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86_400}

Record = namedtuple("Record", "name ttl kind value")


def host_text(n):
    address = f"host{n} {1 + n % 12}h IN A 10.0.{n % 200}.{n * 37 % 270} ; rack {n % 9}"
    mail = f"host{n} {30 + n % 5}{'smdmw'[n % 5]} IN MX {n % 3 * 10} mail.example.net."
    return f"; machine {n}\n{address}\n{mail}\nwww{n} 300 IN cname host{n}\n"


def number(text):
    try:
        return int(text)
    except ValueError:
        raise ValueError(f"'{text}' is no number") from None


def seconds(text):
    unit = UNITS.get(text[-1])
    return number(text[:-1]) * unit if unit else number(text)


def absolute(name):
    return name if name.endswith(".") else f"{name}.{ORIGIN}"


def value_of(kind, data):
    match kind, data:
        case "A", [address]:
            parts = [number(part) for part in address.split(".")]
            if len(parts) != 4 or any(part < 0 or part > 255 for part in parts):
                raise ValueError(f"'{address}' is no address")
            return address
        case "CNAME", [target]:
            return absolute(target)
        case "MX", [rank, target]:
            return f"{number(rank)} {absolute(target)}"
    raise ValueError(f"bad {kind} record")


def parse(words):
    match words:
        case [name, ttl, "IN", kind, *data]:
            kind = kind.upper()
            return Record(absolute(name), seconds(ttl), kind, value_of(kind, data))
    raise ValueError("no record")


def run(size):
    zone = "\n".join(host_text(n) for n in range(size))
    lines = []
    for i, line in enumerate(zone.splitlines()):
        words = line.split(";")[0].split()
        if not words:
            continue
        try:
            record = parse(words)
            lines.append(f"{record.name} {record.ttl} {record.kind} {record.value}")
        except ValueError as reason:
            lines.append(f"line {i + 1}: {reason}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
