"""The recorder, which a measurement installs as the `sitecustomize` of the environment.

It runs at the start of every Python process, so it imports only what it needs. It does nothing
unless the environment variable `BRANCH_COVERAGE_DIRECTORY` names the directory of a measurement.
"""

import marshal
import os
import sys

VARIABLE = "BRANCH_COVERAGE_DIRECTORY"
LAYOUT_FILE = "layout"
HITS_FILE = "hits"

# The runtime takes 3 and 4, and debuggers, coverage.py and profilers take 0 to 2.
_TOOL = 5


def key_of(code):
    """Return a key that identifies a code object of one source file in every OS process."""
    return code.co_qualname, code.co_firstlineno, len(code.co_code)


def start(directory):
    """Record the lines and branches that this process and its forks run."""
    import mmap

    with open(os.path.join(directory, LAYOUT_FILE), "rb") as file:
        layout = marshal.loads(file.read())
    with open(os.path.join(directory, HITS_FILE), "r+b") as file:
        # Some tests count the open descriptors.
        hits = mmap.mmap(file.fileno(), 0, trackfd=False)
    monitoring, events = sys.monitoring, sys.monitoring.events

    def on_start(code, _offset):
        if code.co_filename in layout and key_of(code) in layout[code.co_filename][1]:
            wanted = events.LINE | events.BRANCH_LEFT | events.BRANCH_RIGHT
            monitoring.set_local_events(_TOOL, code, wanted)
        return monitoring.DISABLE

    def on_line(code, line):
        hits[layout[code.co_filename][0] + line] = 1
        return monitoring.DISABLE

    def on_left(code, offset, _destination):
        hits[layout[code.co_filename][1][key_of(code)] + offset] = 1
        return monitoring.DISABLE

    def on_right(code, offset, destination):
        # The offsets of instructions are even.
        return on_left(code, offset + 1, destination)

    monitoring.use_tool_id(_TOOL, "branch coverage")
    monitoring.register_callback(_TOOL, events.PY_START, on_start)
    monitoring.register_callback(_TOOL, events.LINE, on_line)
    monitoring.register_callback(_TOOL, events.BRANCH_LEFT, on_left)
    monitoring.register_callback(_TOOL, events.BRANCH_RIGHT, on_right)
    monitoring.set_events(_TOOL, events.PY_START)


if __name__ == "sitecustomize" and VARIABLE in os.environ:
    start(os.environ[VARIABLE])
