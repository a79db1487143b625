"""Line and branch coverage of `meshc` and `meshrt`, in all OS processes that the tests start.

coverage.py's own measurement does not suit this suite. It adds one to two seconds to each of many
thousand OS processes, and it loses the data of a process that a test kills. Here, every line and
every branch has one byte in a file that all processes map into memory. A process sets the byte
when it first gets there, so nothing remains to be saved at its exit.

The measurement includes every Python process of the virtual environment that inherits the tests'
environment variables. It misses `python -S`, code inside a debugger's callback, and copies of the
source, such as the runtime inside a built program. Each operand of `and` and `or` counts as a
condition with two branches.
"""
