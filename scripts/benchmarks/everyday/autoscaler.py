"""Simulate server autoscaling minute by minute, and compare policies by cost and delay."""

import sys
from dataclasses import dataclass, field

REQUESTS_PER_SERVER = 100
MINUTES_TO_BOOT = 4


@dataclass
class Policy:
    name: str
    target_percent: int
    cooldown: int


POLICIES = [Policy("thrifty", 95, 2), Policy("careful", 55, 30)]


@dataclass
class Fleet:
    running: int = 3
    booting: list[int] = field(default_factory=list)
    last_change: int = 0
    backlog: int = 0
    paid_minutes: int = 0
    late_minutes: int = 0

    def serve(self, minute: int, requests: int) -> None:
        booting = [due for due in self.booting if due > minute]
        self.running += len(self.booting) - len(booting)
        self.booting = booting
        self.backlog = max(0, self.backlog + requests - self.running * REQUESTS_PER_SERVER)
        self.paid_minutes += self.running + len(booting)
        if self.backlog > 0:
            self.late_minutes += 1

    def scale(self, policy: Policy, minute: int, requests: int) -> None:
        wanted = 1 + requests * 100 // (REQUESTS_PER_SERVER * policy.target_percent)
        missing = wanted - self.running - len(self.booting)
        if missing > 0:
            self.booting += [minute + MINUTES_TO_BOOT] * missing
            self.last_change = minute
        elif (
            wanted < self.running
            and self.backlog == 0
            and minute - self.last_change >= policy.cooldown
        ):
            self.running -= 1
            self.last_change = minute


def load(minute: int) -> int:
    daily = 2 * (720 - abs(minute % 1440 - 720))
    burst = 600 if minute % 170 < 12 else 0
    return 200 + daily + burst + minute * minute % 89


def simulate(policy: Policy, loads: list[int]) -> str:
    fleet = Fleet()
    for minute, requests in enumerate(loads):
        fleet.serve(minute, requests)
        fleet.scale(policy, minute, requests)
    return (
        f"{policy.name}: {fleet.paid_minutes // 60} server hours, "
        f"{fleet.late_minutes} minutes with a backlog"
    )


def run(size: int) -> str:
    loads = [load(minute) for minute in range(size)]
    return "\n".join(simulate(policy, loads) for policy in POLICIES)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
