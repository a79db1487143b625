"""The reuse of large buffers, in a new OS process that has the allocator's default thresholds."""

import platform
import subprocess
import sys

import pytest

pytestmark = pytest.mark.slow

PROGRAM = """
import resource
from meshrt.system.allocator import reuse_large_buffers

def page_faults():
    before = resource.getrusage(resource.RUSAGE_SELF).ru_minflt
    for _ in range(10):
        [b"x" * (10 << 20) for _ in range(4)]
    return resource.getrusage(resource.RUSAGE_SELF).ru_minflt - before

print(page_faults())
reuse_large_buffers()
print(page_faults())
"""


@pytest.mark.skipif(platform.libc_ver()[0] != "glibc", reason="the thresholds are those of glibc")
def test_reused_buffers_cause_fewer_page_faults() -> None:
    output = subprocess.check_output([sys.executable, "-c", PROGRAM], timeout=300)
    default, tuned = map(int, output.split())
    assert tuned < default / 5
