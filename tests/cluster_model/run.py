"""A single simulation run: selecting the scenario from a seed, and recording the outcome."""

import hashlib
import time
import traceback
from dataclasses import dataclass, field

from tests.cluster_model.breakage import Breakage
from tests.cluster_model.hanging_members import HangingMembers
from tests.cluster_model.random_story import MAX_NODES, MIN_NODES, Story
from tests.cluster_model.registration_race import Race

RACE, HANGING, BREAKAGE, KINDS = 0, 3, 5, 10
"""The last digit of the seed selects the scenario.

0 selects a registration race, 3 a race with unresponsive members, and 5 a partial partition. Any
other digit selects the randomized scenario, `Story`.
"""


@dataclass(frozen=True, slots=True)
class Plan:
    """The parameters of a run with `min_nodes` to `max_nodes` nodes. See `Story` for `calls`."""

    seed: int
    min_nodes: int = MIN_NODES
    max_nodes: int = MAX_NODES
    calls: bool = True


@dataclass(slots=True)
class Outcome:
    """The result of a run.

    Attributes:
        digest: A hash of the event log, which is identical for every replay of the seed.
        seconds: The CPU time used.
        failure: The violated invariant or the exception, or an empty string on success.
        story: The event log, which is included only on failure.
    """

    seed: int
    nodes: int
    messages: int
    digest: str
    seconds: float
    failure: str = ""
    story: list[str] = field(default_factory=list)


def play(plan: Plan) -> Outcome:
    """Execute the run that `plan` describes, and return its outcome."""
    begin = time.process_time()
    made: Story | Race | Breakage
    if plan.seed % KINDS == RACE:
        max_nodes = min(plan.max_nodes, max(plan.min_nodes, 12))
        made = Race(plan.seed, plan.min_nodes, max_nodes)
    elif plan.seed % KINDS == HANGING:
        max_nodes = min(plan.max_nodes, max(plan.min_nodes, 12))
        made = HangingMembers(plan.seed, plan.min_nodes, max_nodes)
    elif plan.seed % KINDS == BREAKAGE:
        max_nodes = min(plan.max_nodes, max(plan.min_nodes, 8))
        made = Breakage(plan.seed, plan.min_nodes, max_nodes)
    else:
        made = Story(plan.seed, plan.min_nodes, plan.max_nodes, calls=plan.calls)
    failure = ""
    try:
        made.play()
    except Exception as error:
        failure = f"{type(error).__name__}: {error}"
        if not isinstance(error, AssertionError) or not str(error):
            failure += "\n" + "".join(traceback.format_tb(error.__traceback__)[-3:])
    cluster = made.cluster
    log = "\n".join(cluster.log)
    return Outcome(
        plan.seed,
        len(cluster.nodes),
        cluster.network.messages,
        hashlib.sha256(log.encode()).hexdigest()[:16],
        time.process_time() - begin,
        failure,
        cluster.log if failure else [],
    )
