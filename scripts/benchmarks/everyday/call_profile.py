import sys
from collections import Counter
from dataclasses import dataclass

NAMES = ["route", "query", "render", "escape", "encode"]


@dataclass
class Frame:
    path: str
    start: int
    in_callees: int = 0


def calls(seed, depth):
    name = NAMES[seed % 5]
    events = [f"enter {name}"]
    if depth > 0:
        for i in range(1 + seed % 3):
            events += calls((seed * 31 + i * 7 + 3) % 1013, depth - 1)
    events.append(f"leave {name}")
    return events


def trace(size):
    events = [event for n in range(size) for event in calls(n, 3)]
    return "\n".join(f"{i * 10 + i * i % 7} {event}" for i, event in enumerate(events))


def run(size):
    stack = [Frame("main", 0)]
    totals = Counter()
    for line in trace(size).splitlines():
        stamp, action, name = line.split(" ")
        time = int(stamp)
        if action == "enter":
            stack.append(Frame(f"{stack[-1].path};{name}", time))
        elif action == "leave" and len(stack) > 1:
            frame = stack.pop()
            spent = time - frame.start
            totals[frame.path] += spent - frame.in_callees
            stack[-1].in_callees += spent
        else:
            raise ValueError(f"bad line: {line}")
    ranked = sorted(totals.items(), key=lambda item: (-item[1], item[0]))
    return "\n".join(f"{path} {own}" for path, own in ranked[:40])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
