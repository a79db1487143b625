"""Benchmark of the CPU time and peak memory needed to process a 100 MB log in Mesh and Python.

./scripts/bench files [--quick] [--rounds N] [--markdown]
"""

import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median

from scripts.benchmarks.command import ROOT, usage
from scripts.benchmarks.local import markdown, text
from scripts.benchmarks.options import Parser, setting

HERE = Path(__file__).parent
WAYS = {
    "split": "`File.read`, `split`, `filter`, `map`, `reduce`",
    "lines": "`File.lines`, `reduce`",
    "words": "`File.read`, `words`, `frequencies`",
}
MB = 10**6


def write_log(path: Path, size: int) -> None:
    """Write a web server access log of at least `size` bytes."""
    with path.open("w") as file:
        for n in range(size):
            if n % 1000 == 0 and file.tell() >= size:
                break
            status = (200, 200, 304, 404, 500)[n % 5]
            file.write(
                f"10.0.{n % 200}.{n % 50} GET "
                f"/articles/{n * 31 % 5000}/comments {status} {n % 9000}\n"
            )


def row(way: str, log: Path, rounds: int) -> list[str]:
    """Run both versions alternately and return a table row of their medians."""
    meshc = [sys.executable, "-P", str(ROOT / "meshc" / "__main__.py"), "run"]
    mesh = [*meshc, str(HERE / "log.mpl"), "--", way, str(log)]
    python = [sys.executable, str(HERE / "log.py"), way, str(log)]
    assert subprocess.check_output(mesh) == subprocess.check_output(python), way
    taken = [(usage(mesh), usage(python)) for _ in range(rounds)]
    ratios = [ours[0] / theirs[0] for ours, theirs in taken]
    sides = list(zip(*taken, strict=True))
    return [
        WAYS[way],
        *(f"{median(seconds for seconds, _ in side):.2f}" for side in sides),
        f"{median(ratios):.2f} ({min(ratios):.2f}–{max(ratios):.2f})",
        *(f"{median(memory for _, memory in side) / MB:.0f}" for side in sides),
    ]


def main(arguments: list[str]) -> int:
    """Run the benchmark and print the results."""
    parser = Parser("files", "Compare Mesh and Python on a large file: time and memory.", "1 MB")
    options = parser.options(arguments)
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder) / "access.log"
        write_log(log, MB if options.quick else 100 * MB)
        rows = [row(way, log, options.rounds) for way in WAYS]
    head = ["", "Mesh s", "Python s", "ratio", "Mesh MB", "Python MB"]
    print(f"{setting(options.rounds)}\n\n{(markdown if options.markdown else text)([head, *rows])}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
