"""The tests that `docs/guarantees.md` cites. Running this module runs exactly those tests.

A citation is a link definition, `[LABEL]: ../tests/FILE "NAME"`. `NAME` is a pytest function, with
or without its parameters, or the name of a Mesh test up to any interpolation.
"""

import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

from tests.docs.code_blocks import ROOT
from tests.simulator.builds import write_builds
from tests.simulator.running import outcomes

PAGE = (ROOT / "docs/guarantees.md").read_text(encoding="utf-8")


class Citation(NamedTuple):
    """A cited test. `file` is relative to the checkout."""

    label: str
    file: Path
    name: str


CITATIONS = [
    Citation(label, Path(file), name)
    for label, file, name in re.findall(r'^\[(.+?)\]: \.\./(\S+) "(.+)"$', PAGE, re.MULTILINE)
]


def exists(citation: Citation) -> bool:
    """Return whether the source of the cited file defines the test."""
    path = ROOT / citation.file
    source = path.read_text(encoding="utf-8") if path.is_file() else ""
    if path.suffix == ".mpl":
        return bool(re.search(rf'\btest\("{re.escape(citation.name)}("|: \$)', source))
    function, _, program = citation.name.removesuffix("]").partition("[")
    return f"\ndef {function}(" in source and (path.parent / program).exists()


def prepare(citation: Citation) -> str:
    """Create the project of a Mesh test with its other builds, and return the test's path."""
    file = str(ROOT / citation.file)
    write_builds(file)
    return file


def _passes(citation: Citation) -> bool:
    """Run a Mesh test, and print its result."""
    options = "-k", citation.name, "--sim-seeds", "2", "--sim-no-shrink", "-j", "1"
    results = outcomes(prepare(citation), *options).values()
    failures = [result.failure for result in results if result.failure]
    has_passed = bool(results) and not failures
    print("passed" if has_passed else "FAILED", f"{citation.file}: {citation.name}", flush=True)
    sys.stdout.writelines(f"{failure}\n" for failure in failures)
    return has_passed


def main(options: list[str]) -> int:
    """Run the cited tests, and return the exit status. `options` go to pytest."""
    if {"-h", "--help"} & {*options}:
        print("usage: ./scripts/check guarantees [PYTEST OPTIONS]\n")
        print("Run the tests that docs/guarantees.md cites.")
        return 0
    passes = [_passes(each) for each in CITATIONS if each.file.suffix == ".mpl"]
    print(f"{sum(passes)} of {len(passes)} Mesh tests passed", flush=True)
    # The tests of one directory must be adjacent, because they share clusters.
    ids = sorted(f"{each.file}::{each.name}" for each in CITATIONS if each.file.suffix == ".py")
    command = [sys.executable, "-m", "pytest", "--all", "--strict-skips", "-rsfE", *options, *ids]
    return subprocess.run(command, cwd=ROOT, check=False).returncode or int(not all(passes))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
