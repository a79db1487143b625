"""`meshc dap`: run debugpy's debug adapter in the interpreter that runs meshc."""

import sys
from importlib.util import find_spec
lazy import json
lazy from runpy import run_module

from meshrt.system.extras import install_command

MISSING = f"Debugging needs debugpy: {install_command('debug')}"


def dap() -> int:
    """Run the debug adapter until the editor disconnects. Return 1 if debugpy is not installed."""
    if find_spec("debugpy") is None:
        return _refuse()
    sys.argv = ["debugpy.adapter"]
    run_module("debugpy.adapter", run_name="__main__", alter_sys=True)
    return 0


def _refuse() -> int:
    """Reject the first request with an error response, because editors do not display stderr."""
    sys.stderr.write(f"error: {MISSING}\n")
    length = 0
    while line := sys.stdin.buffer.readline().strip():
        name, _, value = line.partition(b":")
        if name.lower() == b"content-length" and value.strip().isdigit():
            length = int(value)
    try:
        request = json.loads(sys.stdin.buffer.read(length))
        about = {"request_seq": request["seq"], "command": request["command"]}
    except ValueError, KeyError, TypeError:
        return 1
    response = {"seq": 1, "type": "response", "success": False, "message": MISSING, **about}
    response["body"] = {"error": {"id": 1, "format": MISSING, "showUser": True}}
    data = json.dumps(response).encode()
    sys.stdout.buffer.write(b"Content-Length: %d\r\n\r\n%b" % (len(data), data))
    sys.stdout.buffer.flush()
    return 1
