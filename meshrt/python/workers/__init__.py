"""Python calls in worker OS processes (see docs/internals/python-workers.md).

protocol          the messages between a node and a worker
policy            the placement of calls and the life cycle of workers, without I/O or a clock
output            the output and the log of a worker
node_calls        calls from a worker to entities, workflows and other Mesh code
tracking_loop     the asyncio loop of a worker, which records the work of each call
serving           the code that runs in a worker
resources         its thread pools, and the return of its unused memory
link              the node's sockets to one worker
driver            the execution of the policy's decisions
calls             the entry point for emitted code, which chooses between a worker and a thread
imports           the imports and their check at the start of a program
"""
