"""Award medals from a CSV of results, and build a team medal table with tied ranks."""

import csv
import io
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass


@dataclass
class Entry:
    event: str
    team: str
    score: int
    faults: int


def result_line(n, events):
    score = "DNF" if n % 23 == 7 else 500 + n * 7919 % 401 // 10
    return (
        f'"Event {n % events}, final",Athlete {n},Team {(n * n // 7 + n) % 61},{score},{n // 3 % 4}'
    )


def podium(entries):
    ranked = sorted(entries, key=lambda e: (-e.score, e.faults, e.team))
    return enumerate(e.team for e in ranked[:3])


def run(size):
    lines = [result_line(n, 1 + size // 8) for n in range(size)]
    text = "event,athlete,team,score,faults\n" + "\n".join(lines)
    events = defaultdict(list)
    for row in csv.DictReader(io.StringIO(text)):
        try:
            entry = Entry(row["event"], row["team"], int(row["score"]), int(row["faults"]))
        except ValueError:
            continue
        events[entry.event].append(entry)
    medals = Counter(medal for entries in events.values() for medal in podium(entries))
    teams = {team for _, team in medals}
    table = [(team, medals[0, team], medals[1, team], medals[2, team]) for team in teams]
    table.sort(key=lambda row: (-row[1], -row[2], -row[3], row[0]))
    hauls = [row[1:] for row in table]
    out = io.StringIO()
    writer = csv.writer(out, lineterminator="\n")
    writer.writerow(["rank", "team", "gold", "silver", "bronze"])
    for row in table:
        writer.writerow([hauls.index(row[1:]) + 1, *row])
    return out.getvalue()


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
