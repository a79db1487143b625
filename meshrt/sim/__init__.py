"""Deterministic simulation of a cluster in one OS process. See docs/internals/simulation.md.

Each machine runs the real runtime in a greenlet, with its own Trio loop and its own copies of the
modules. A seed determines the schedule, the network and the faults. An OS process performs one run,
so the state of a run is in module globals and is never cleaned up.

A program that is not simulated imports nothing of this package.

    search   the simulator process, and the search for a failing seed
    report   the text of a failure
    faults   fault injection
    harness  invariants, stubs and the other features that a test uses inside a run
    world    simulated I/O, which has all patches
    events   the listeners that record the trace
    code     builds, and the module copies of each machine

`run` sets up a run. The packages build on `machines`, `scheduling`, `failures`, `addresses`,
`boundaries`, `outages`, `outside_keys`, `patches` and `stalls`, and these on `fault_window`,
`kernel`, `results` and `coverage`.
"""
