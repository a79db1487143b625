"""The messages between a test process and its simulator process.

The test process first sends the test's `CompiledBuild`, and then one `Request` at a time.
The simulator answers with any number of progress strings, followed by a `Verdict`.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

from meshrt.sim.coverage import Coverage
from meshrt.sim.results import CompiledBuild, Options, Position, Result, Truncation


class Request(NamedTuple):
    """One call of `Sim.run`.

    Attributes:
        function: The serialized function.
        stubs: The serialized fakes that the test has set with `Test.stub`, by the name of the step.
        seeds: The seeds to run.
        seconds: Further seeds run until this much real time has passed.
        replay: The only run to perform instead of a search, or None.
        shrink: Whether to remove the faults that a failure does not need.
        cores: The maximum number of simultaneous runs.
        limit: The CPU time limit of one run, in seconds.
        measures: Whether to record the lines that run.
        debugs: Whether a replay stops at `Debug.break`.
        traces: The directory in which the trace of every seed is saved, or "".
        test_seeds: The number of seeds that the test runs without any option.
        builds: The builds that earlier runs have requested, each with its name.
    """

    function: bytes
    stubs: dict[str, bytes]
    seeds: range
    seconds: int
    replay: Options | None
    shrink: bool
    cores: int
    limit: int
    measures: bool
    debugs: bool
    traces: str
    test_seeds: int
    builds: tuple[tuple[str, CompiledBuild], ...] = ()


@dataclass
class Verdict:
    """The answer to a request.

    Attributes:
        passed: The number of seeds that ran to their end and passed before any failed.
        time: The sum of their virtual times, in seconds.
        options, result: The failing run after shrinking, or the replayed run.
        sometimes: For each `Sim.sometimes`, whether it held in any seed, and its position.
        lines: The lines that ran, as (file, line) pairs.
        error: The reason why the simulator could not perform the request, or "".
        has_unchecked_code: Whether that field of any `Result` is true.
        truncations: The seeds that were truncated, in order.
        first_truncated: The result of the first of those seeds, with its trace, or None.
        coverage: The coverage of the seeds that did not fail.
        regression: The run with a script that has repeated the failure, or None.
        has_sought_regression: Whether the search has looked for such a run.
        needs_more_seeds: Whether the seed of that run is beyond `Request.test_seeds`.
    """

    passed: int = 0
    time: float = 0.0
    options: Options = Options(0)  # noqa: RUF009
    result: Result | None = None
    sometimes: dict[str, tuple[bool, Position | None]] = field(default_factory=dict)
    lines: set[tuple[str, int]] = field(default_factory=set)
    error: str = ""
    has_unchecked_code: bool = False
    truncations: list[Truncation] = field(default_factory=list)
    first_truncated: Result | None = None
    coverage: Coverage = field(default_factory=Coverage)
    regression: Options | None = None
    has_sought_regression: bool = False
    needs_more_seeds: bool = False
