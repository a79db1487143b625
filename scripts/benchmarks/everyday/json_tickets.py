import json
import sys
from collections import Counter, defaultdict


def export_line(n):
    assignee = "null" if n % 6 == 0 else f'"dev{n * 7 % 23}"'
    labels = ["bug", "ui", "docs", "urgent", "api"][n % 5 :][: n % 3 + 1]
    quoted = ", ".join(f'"{label}"' for label in labels)
    closed = "true" if n % 4 == 0 else "false"
    state = f'"closed": {closed}, "hours": {n % 13}'
    return f'{{"id": {n}, "assignee": {assignee}, {state}, "labels": [{quoted}]}}'


def workload(tickets):
    still_open = [ticket for ticket in tickets if not ticket["closed"]]
    return {
        "open": [ticket["id"] for ticket in still_open],
        "hours": sum(ticket["hours"] for ticket in still_open),
        "labels": Counter(label for ticket in tickets for label in ticket["labels"]),
    }


def run(size):
    by_assignee = defaultdict(list)
    for n in range(size):
        ticket = json.loads(export_line(n))
        by_assignee[ticket["assignee"] or "nobody"].append(ticket)
    report = {name: workload(tickets) for name, tickets in by_assignee.items()}
    return json.dumps(report, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
