"""The actor runtime on Trio: processes, messages, links, monitors, names and timers.

    core               processes, mailboxes, links, monitors and the scheduler's state
    api                the names that generated code and the standard library import
    scheduling         the dispatcher, preemption and non-blocking output
    behaviours         services, supervisors and jobs
    groups             the members of process groups on this node
    lifecycle          start-up, signal handling, shutdown and the exit status of a program
    shutdown_deadline  exits a program whose shutdown is stuck
    shutdown_flag      the flag with which a program controls its own shutdown
    offline            runs a program's code in a command, without a scheduler
    cluster_functions  the registry of `@cluster` functions and clustered routes
    lazy_globals       evaluates top-level `let`s and imports Python packages on first use
    observe            the inspection of running processes, metrics and traces
    sockets            the reactor for the sockets of servers and databases
    multicore          a pool of OS processes for CPU-bound jobs

Trio is imported when a program runs, not when `api` is imported. docs/internals/runtime.md
describes the design.
"""
