"""Python calls in worker OS processes (see docs/internals/python-workers.md).

calls  the entry point for emitted code, which chooses between a worker and a thread
"""
