"""Soak test: real nodes under load, with fault injection.

Usage: ./scripts/check soak [--seconds N] [--seed S] [--members N]
       ./scripts/check soak shop [--minutes N] [--seed S] (see `shop.py`)

The members continuously exchange numbered messages, call each other's services after sending large
payloads, link and unlink concurrently, and compete for global names.

Each round injects random faults for a few seconds. A member is killed (SIGKILL) and restarted, is
suspended (SIGSTOP) for less or more than the tick time, or has a connection cut. Then all members
run again, and must converge on membership, global names and links.
"""

import argparse
import random
import statistics
import sys
import time

from tests.soak import shop
from tests.soak.growth import judge
from tests.soak.members import Failed, Member, agree, agree_about_links, make, time_to_agree
from tests.support.free_ports import free_ports

FAULTS = 6.0
QUIET = 1.5
TICKTIME = 1.0
WITHIN = 2.0


class Soak:
    """The state of a soak test. `counts` holds the number of injected faults of each kind."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.rng = random.Random(options.seed)
        self.within = options.within
        self.members = make(options.members, free_ports(options.members), TICKTIME)
        self.counts = dict.fromkeys(("kill", "stop", "cut"), 0)
        self.agreed: list[float] = []
        self.faults = options.faults
        # Memory usage at the end of each round, keyed by member name and incarnation.
        self.memory: dict[str, list[int]] = {}

    def begin(self) -> None:
        """Start all members, and wait until they converge."""
        for member in self.members:
            member.start()
        for member in self.members:
            member.wait_until_up()
        time_to_agree(self.members, 60.0)

    def round(self) -> None:
        """Inject faults, repair them, and check that the cluster converges."""
        waiting: list[tuple[float, Member, str]] = []
        end = time.monotonic() + self.faults
        while time.monotonic() < end:
            time.sleep(self.rng.random() * 0.8)
            now = time.monotonic()
            for item in [item for item in waiting if item[0] <= now]:
                waiting.remove(item)
                self._repair(item[1], item[2])
            # The first member is never killed, so its memory usage covers the entire run.
            healthy = [m for m in self.members if m.running and not m.stopped]
            if len(healthy) > 2:
                self._inject_fault(healthy, waiting)
        for _, member, what in waiting:
            self._repair(member, what)
        for member in self.members:
            if member.starting:
                member.wait_until_up()
        self.agreed.append(time_to_agree(self.members, self.within))
        time.sleep(QUIET)
        self._check()
        for member in self.members:
            member.ask("still")
        time_to_agree(self.members, self.within, agree_about_links)
        for member in self.members:
            member.ask("move")

    def _inject_fault(
        self, healthy: list[Member], waiting: list[tuple[float, Member, str]]
    ) -> None:
        kind = self.rng.choice(("kill", "stop", "cut"))
        member = self.rng.choice(healthy)
        now = time.monotonic()
        if kind == "kill" and member is not self.members[0]:
            member.kill()
            waiting.append((now + self.rng.random() * 2, member, kind))
        elif kind == "stop" and not member.starting:
            member.stop()
            waiting.append((now + self.rng.random() * 3 * TICKTIME, member, kind))
        elif kind == "cut" and not member.starting:
            member.ask(f"cut|{self.rng.choice(self.members).name}")
        else:
            return
        self.counts[kind] += 1

    def _repair(self, member: Member, what: str) -> None:
        if what == "kill":
            member.start()
        else:
            member.resume()

    def _check(self) -> None:
        for member in self.members:
            member.check()
            which = f"{member.name.split('@')[0]}{member.number}"
            memory = self.memory.setdefault(which, [])
            memory.append(int(member.ask("memory")))
        difference = agree(self.members)
        if difference:
            raise Failed(f"the members diverged after converging: {difference}")

    def messages(self) -> int:
        """Return the number of messages that the current incarnations have received."""
        return sum(int(member.ask("count")) for member in self.members)

    def end(self) -> None:
        """Kill all members."""
        for member in self.members:
            member.kill()

    def text(self) -> str:
        """Return a summary of the rounds, faults and convergence times."""
        done = ", ".join(f"{count} × {kind}" for kind, count in self.counts.items())
        took = sorted(self.agreed)
        if not took:
            return f"no round completed; {done}"
        return (
            f"{len(took)} round{'s' if len(took) > 1 else ''}, {done}; "
            f"all views converged after {statistics.median(took):.2f} s "
            f"(median), {took[-1]:.2f} s at most"
        )


def main(arguments: list[str]) -> int:
    """Run the soak test. Return the exit status: 0 if no invariant was violated."""
    if arguments[:1] == ["shop"]:
        return shop.main(arguments[1:])
    parser = argparse.ArgumentParser(
        prog="./scripts/check soak",
        description="Run real nodes under load while killing, suspending and disconnecting them.",
        epilog="`soak shop` tests samples/shop on PostgreSQL instead. See `soak shop --help`.",
    )
    parser.add_argument(
        "--seconds", type=int, default=300, metavar="N", help="total duration (default: 300)"
    )
    parser.add_argument(
        "--seed", type=int, metavar="S", help="seed for fault injection (default: random)"
    )
    parser.add_argument(
        "--faults",
        type=float,
        default=FAULTS,
        metavar="N",
        help=f"seconds of fault injection per round (default: {FAULTS:g})",
    )
    parser.add_argument(
        "--members",
        type=int,
        default=5,
        choices=range(3, 11),
        metavar="N",
        help="number of nodes, from 3 to 10 (default: 5)",
    )
    parser.add_argument(
        "--within",
        type=float,
        default=WITHIN,
        metavar="N",
        help=f"seconds allowed for convergence after the last fault (default: {WITHIN:g})",
    )
    options = parser.parse_args(arguments)
    if options.seed is None:
        options.seed = random.SystemRandom().randrange(1, 10**6)
    print(f"{options.members} members for {options.seconds} s, seed {options.seed}", flush=True)
    soak = Soak(options)
    status = 0
    try:
        soak.begin()
        end = time.monotonic() + options.seconds
        while not soak.agreed or time.monotonic() < end:
            soak.round()
            print(f"round {len(soak.agreed)}: converged after {soak.agreed[-1]:.2f} s", flush=True)
        print(f"{soak.messages():,} messages received by the running members; {judge(soak.memory)}")
    except Failed as failure:
        print(f"FAILED {failure}")
        status = 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        status = 130
    finally:
        soak.end()
    print(soak.text())
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
