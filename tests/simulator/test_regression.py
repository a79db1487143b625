"""The statements of regression tests."""

from meshrt.sim.report.regression import as_mesh, trials
from meshrt.sim.results import MACHINE, Fault, Result


def scripts(*faults: Fault, **changes: object) -> list[list[str]]:
    """Return the lines of each different script, in the order in which they are tried."""
    result = Result(None, [], [*faults], 10, {}, 0, 0, {}, chaos_calls=(1000,))._replace(**changes)
    return [as_mesh(script) for script in dict.fromkeys(run.script for run in trials(result, 100))]


def test_faults_are_printed_for_each_call_of_chaos() -> None:
    cut = Fault(0, 0, "cut", ("a", 'b"${'), "a", 250, 251)
    skew = Fault(1, 0, "skew", (MACHINE, -300), "a", 501, 400)
    assert scripts(cut, skew, chaos_calls=(1000, 50, 0)) == [
        [
            "# In place of call 1 of Sim.chaos:",
            *("Timer.sleep(250)", r'Sim.cut("a", "b\"\${")', "Timer.sleep(251)"),
            *('Sim.skew("a", -300)', "Sim.heal()", "Timer.sleep(400)", 'Sim.skew("a", 300)'),
            "Timer.sleep(99)",
            *("# In place of call 2 of Sim.chaos:", "Timer.sleep(50)"),
            *("# In place of call 3 of Sim.chaos:", "()"),
        ]
    ]


def test_healing_one_of_two_faults_injects_the_other_again() -> None:
    partition = Fault(0, 0, "partition", ((MACHINE,),), "a", 0, 500)
    outage = Fault(1, 0, "outage", (("a", "b"),), "a", 100, 900)
    assert scripts(partition, outage)[0] == [
        *('Sim.partition(["a"])', "Timer.sleep(100)", 'Sim.outage(["a", "b"])', "Timer.sleep(400)"),
        *("Sim.heal()", 'Sim.outage(["a", "b"])', "Timer.sleep(500)", "Sim.heal()"),
    ]


def test_fault_at_a_random_time_is_first_tried_at_the_last_event() -> None:
    crash = Fault(0, 0, "crash", (MACHINE,), "b", 300, 100, "after step pay", 2)
    assert scripts(crash) == [
        [
            'Sim.at("after step pay", 2, 900, fn machine ->',
            *("  Sim.crash(machine)", "  Timer.sleep(100)", "  Sim.restart(machine)", "end)"),
            "Timer.sleep(1000)",
        ],
        [
            *("Timer.sleep(300)", 'Sim.crash("b")', "Timer.sleep(100)", 'Sim.restart("b")'),
            "Timer.sleep(600)",
        ],
    ]


def test_script_leaves_time_for_a_stop_at_an_event() -> None:
    stop = Fault(0, 0, "stop", (MACHINE,), "b", 300, 100, "after step pay", 2, True)
    assert scripts(stop)[0][-1] == "Timer.sleep(11000)"


def test_longer_faults_are_tried_before_short_timeouts() -> None:
    pause = Fault(1, 0, "pause", (MACHINE,), "b", 300, 600, "before sql UPDATE t", 1, True)
    tried = scripts(pause, timeouts=(("MESH_LEASE_MS", "1000"),))
    assert [lines[2] for lines in tried] == [f"  Timer.sleep({ms})" for ms in (20600, 90600, 600)]
