"""A pool of worker OS processes that run pure jobs on all cores.

portable_functions  the program's functions that the compiler has marked as portable
serialization       serialization of values and closures
pool                assignment of batches to workers, without I/O or a clock
protocol            the messages between a program and its workers
fork_server_main    the code that runs in a fork server, also in that of Python workers
worker_main         the code that runs in the workers
fork_server         the program's handles of the fork server and the workers
driver              the Trio tasks that send batches to workers
cost_model          the estimate of whether offloading is faster
jobs                `Job.async`
parallel_map        `Job.map` and `Job.map_chunks`
"""
