"""Crash reports.

report               formats a panic with its position, stack trace and context
history              keeps the last reports, and limits their rate
python_traceback     the traceback of Python code, as a failed step stores it
portable_exceptions  the `exc_info` of a report, also for an exception in a worker
"""
