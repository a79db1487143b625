"""Line and branch coverage of `meshc` and `meshrt`, in all OS processes that the tests start.

coverage.py's own measurement does not suit this suite. It adds one to two seconds to each of many
thousand OS processes, and it loses the data of a process that a test kills. Here, every line and
every branch has one byte in a file that all processes map into memory. A process sets the byte
when it first gets there, so nothing remains to be saved at its exit.
"""
