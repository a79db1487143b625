"""Scheduling: the run loop, and the mechanisms that keep one process from blocking the others.

dispatcher         the Trio task that steps processes
preemption         preemption by a timer signal
thread_preemption  preemption outside of the main thread
parking            the test whether non-suspending code may park its process
gc_pacer           runs of the cycle collector between processes
stall_detector     warnings about Python code that blocks the scheduler
thread_pool        the threads for blocking calls, and the brief wait for a result
thread_offload     blocking calls that run in a thread while the process is parked
async_stdio        standard output and standard error with backpressure
server_output      the standard streams of a server, which drop output instead of blocking

A *tick* is one time slice, and is unrelated to the cluster's tick time. The *background queue*
holds the preempted processes and the runtime's low-priority work. *Offloading* runs a blocking call
in a thread, or a job in a worker OS process.
"""
