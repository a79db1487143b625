"""A client that forks as uWSGI does, without Python's hooks. It prints the status of its child."""

import ctypes
import os
import signal
import sys

import meshc.importer

bank = meshc.importer.install(sys.argv[1])
bank.transfer("pat", "quinn", 0)

# A thread that waits for the interpreter lock must not ask the child to release it.
sys.setswitchinterval(1000)
for _ in range(10):
    ctypes.CDLL(None).usleep(10_000)
if not ctypes.PyDLL(None).fork():
    signal.alarm(30)
    bank.transfer("pat", "quinn", 0)
    os._exit(0)
print(os.wait()[1])
