import sys
from collections import defaultdict
from dataclasses import dataclass, field


@dataclass
class Crash:
    host: str
    error: str
    frames: list[str] = field(default_factory=list)


def log(size):
    errors = ["Timeout", "NullValue", "BadState"]
    places = ["app.cart", "lib.http", "app.users", "lib.json", "app.search"]
    lines = []
    for n in range(size):
        if n % 3 == 0:
            lines.append(f"INFO web{n % 7} request {n} served")
            continue
        lines.append(f"ERROR web{n % 7} {errors[n // 4 % 3]}: request {n} failed")
        lines.extend(
            f"  at {places[(n // 5 + depth) % 5]}.step{(n + depth) % 4}:{n * 31 % 200}"
            for depth in range(n % 5 + 1)
        )
    return "\n".join(lines)


def read(text):
    crashes = []
    for line in text.splitlines():
        match line.split():
            case ["ERROR", host, error, *_]:
                crashes.append(Crash(host, error.removesuffix(":")))
            case ["at", frame] if crashes:
                crashes[-1].frames.append(frame)
    return crashes


def culprit(crash):
    for frame in crash.frames:
        if frame.startswith("app."):
            return frame.split(":")[0]
    return "a library"


def run(size):
    groups = defaultdict(list)
    for crash in read(log(size)):
        groups[crash.error, culprit(crash)].append(crash)
    lines = []
    for (error, place), crashes in sorted(groups.items(), key=lambda g: (-len(g[1]), g[0])):
        hosts = sorted({crash.host for crash in crashes})
        lines.append(f"{len(crashes)} x {error} in {place} on {', '.join(hosts)}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
