"""Measure the line and branch coverage of `meshc` and `meshrt`, including child processes.

The report has the coverage of each package, and the largest blocks that nothing has run. The exit
status is that of the command.
"""

import argparse
import os
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

from tests.branch_coverage import measurement, recorder, report

ROOT = Path(__file__).parents[2]
_ALL_TESTS = ["./scripts/test", "--all", "-m", "not release"]


def main() -> int:
    parser = argparse.ArgumentParser(prog="./scripts/check coverage", description=__doc__)
    add = parser.add_argument
    add("--blocks", type=int, default=20, metavar="N", help="list N blocks (default: 20)")
    add(
        "command",
        nargs=argparse.REMAINDER,
        help="the command to measure (default: the default and slow tests)",
    )
    options = parser.parse_args()
    sources = [
        path
        for package in ("meshc", "meshrt")
        for path in sorted((ROOT / package).rglob("*.py"))
        if "templates" not in path.relative_to(ROOT).parts
    ]
    # Many tests set PYTHONPATH for their children, so the recorder must be in the environment.
    shutil.copy(recorder.__file__, Path(sysconfig.get_path("purelib"), "sitecustomize.py"))
    with tempfile.TemporaryDirectory(prefix="mesh-coverage-") as directory:
        measurement.prepare(Path(directory), sources)
        environment = os.environ | {recorder.VARIABLE: directory}
        done = subprocess.run(options.command or _ALL_TESTS, env=environment, check=False)
        files = list(measurement.read(Path(directory)))
    print("", *report.packages(files, ROOT), "", sep="\n")
    print(*report.largest_blocks(files, ROOT, options.blocks), sep="\n")
    return done.returncode


if __name__ == "__main__":
    sys.exit(main())
