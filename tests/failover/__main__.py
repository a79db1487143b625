"""Check three nodes under load, while Patroni fails over between three PostgreSQL servers.

A failed call, a lost write, or a repeated step fails the check, which then names the folders with
the logs. A delay above its limit is only marked, because the limit applies to an idle machine. The
last scenario replicates asynchronously, and fails unless the check detects the loss.

The check needs Linux, the programs unshare, ip and tini, and permission to create namespaces. It
installs Patroni from PyPI, and etcd and a missing PostgreSQL from conda-forge, into .programs.
The servers have no route to the outside. The exit status is 3 if the machine cannot run them.
"""

import argparse
import sys
import traceback
from typing import Final

from meshrt.durable.entities.definition import CALL_TIMEOUT
from tests.cluster.acceptance import beside_limit, say
from tests.failover import scenarios
from tests.failover.patroni import Patroni, Programs
from tests.failover.scenarios import FAULTS
from tests.support.conda_forge import Missing
from tests.support.isolation import UNTESTED, Untested, isolate

# The seconds for which a call may wait while a plain client can commit.
_DELAY_LIMIT: Final = 3

_LARGE: Final = "large"
_CONTROL: Final = "asynchronous"
_SCENARIOS: Final = [*FAULTS, _LARGE, _CONTROL]


def _run_faults(programs: Programs, names: list[str]) -> None:
    say("starting etcd, three servers and three nodes ...")
    with Patroni.running(programs) as patroni, scenarios.running_bank(patroni) as bank:
        for name in names:
            report = scenarios.check(bank, FAULTS[name])
            say(
                f"  {name:16}outage {report.outage:.1f} s; calls resumed within "
                f"{beside_limit(report.delay, _DELAY_LIMIT)}; longest of {report.calls:,} calls "
                f"{report.longest:.1f} s (timeout {CALL_TIMEOUT / 1000:g} s); {report.runs} runs, "
                f"{report.held_steps} steps outlasted the outage"
            )
    say("  no call failed, nothing was lost, and no step was repeated")


def _run_large_state(programs: Programs) -> None:
    say("starting them with an entity of 60 MB ...")
    with Patroni.running(programs) as patroni:
        for name, report in scenarios.check_large_state(patroni):
            say(f"  {_LARGE:16}{name}: {report}")
    say("  no edit failed, was lost or ran twice, and no node was evicted")


def _run_control(programs: Programs) -> None:
    say("starting them with asynchronous replication ...")
    with (
        Patroni.running(programs, synchronous_mode=False) as patroni,
        scenarios.running_bank(patroni) as bank,
    ):
        violations = scenarios.lose_commits(bank)
        lost = [line for line in violations if line.startswith("lost write")]
        assert lost, f"the check has not detected the lost writes, but only {violations}"
    say(f"  {_CONTROL:16}{len(violations)} violations, as expected, such as `{lost[0]}`")


def main(arguments: list[str]) -> int:
    """Run the scenarios. Return the exit status: 0 if no guarantee was violated."""
    parser = argparse.ArgumentParser(
        prog="./scripts/check failover",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "--only", metavar="NAME,NAME", help=f"run only these scenarios: {', '.join(_SCENARIOS)}"
    )
    options = parser.parse_args(arguments)
    names = options.only.split(",") if options.only else _SCENARIOS
    if unknown := [name for name in names if name not in _SCENARIOS]:
        parser.error(f"unknown scenario {unknown[0]}: choose from {', '.join(_SCENARIOS)}")
    try:
        programs = Programs.install()
        isolate()
        say(programs.versions())
        if faults := [name for name in names if name in FAULTS]:
            _run_faults(programs, faults)
        if _LARGE in names:
            _run_large_state(programs)
        if _CONTROL in names:
            _run_control(programs)
    except (Missing, Untested) as reason:
        print(f"{parser.prog}: UNTESTED: {reason}", file=sys.stderr)
        return UNTESTED
    except AssertionError:
        print(f"FAILED\n{traceback.format_exc()}")
        return 1
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
