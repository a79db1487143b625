"""Deterministic simulation of a cluster in one OS process. See docs/internals/simulation.md.

Each machine runs the real runtime in a greenlet, with its own Trio loop and its own copies of the
modules. A seed determines the schedule, the network and the faults. An OS process performs one run,
so the state of a run is in module globals and is never cleaned up.

A program that is not simulated imports nothing of this package.
"""
