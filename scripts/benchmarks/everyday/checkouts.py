import sys
from collections import deque
from dataclasses import dataclass, field


@dataclass
class Shopper:
    arrived: int
    items: int


@dataclass
class Till:
    waiting: deque = field(default_factory=deque)
    busy: int = 0
    waits: list = field(default_factory=list)

    def work(self, tick):
        if self.busy > 0:
            self.busy -= 1
        elif self.waiting:
            shopper = self.waiting.popleft()
            self.busy = shopper.items
            self.waits.append(tick - shopper.arrived)


def arrival(tick):
    if tick * 7919 % 100 < 45:
        return Shopper(tick, tick * 31 % 14 + 1)
    return None


def run(size):
    tills = [Till() for _ in range(4)]
    for tick in range(size):
        if shopper := arrival(tick):
            min(tills, key=lambda till: (len(till.waiting), till.busy)).waiting.append(shopper)
        for till in tills:
            till.work(tick)
    return "\n".join(
        f"{len(till.waits)} served, waited {sum(till.waits)}, at most {max(till.waits, default=0)}"
        for till in tills
    )


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
