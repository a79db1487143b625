"""A module whose top-level code performs the action that the environment selects."""

import ctypes.util
import os
import socket
import sqlite3
import subprocess
import threading
from pathlib import Path

ACTION = os.environ["ACTION"]

if ACTION == "socket":
    with socket.socket() as client:
        client.connect_ex(("127.0.0.1", 9))
elif ACTION == "program":
    subprocess.run(["true"], check=True)
elif ACTION == "thread":
    threading.Thread(target=threading.Event().wait, daemon=True).start()
elif ACTION == "write":
    Path("written").write_text("")
elif ACTION == "database":
    sqlite3.connect("own.db").close()
elif ACTION == "entropy":
    os.close(os.open("/dev/urandom", os.O_RDONLY))
else:
    import numpy
    import requests  # noqa: F401

    ctypes.util.find_library("c")
    Path(__file__).read_text()


def compute():
    os.path.expanduser("~root")
    return int((numpy.ones((200, 200)) @ numpy.ones((200, 200))).max())
