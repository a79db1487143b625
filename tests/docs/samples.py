"""The command and the output that a sample's opening comment documents."""

import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]
SAMPLES = ROOT / "samples"


def command(sample: str, *arguments: str) -> list[str]:
    return [sys.executable, "-m", "meshc", "run", str(SAMPLES / sample), "--", *arguments]


def documented_output(sample: str) -> list[str]:
    """Return the expected outputs: the header comment's indented blocks, excluding commands."""
    blocks: list[list[str]] = [[]]
    for line in (SAMPLES / sample).read_text().splitlines():
        if not line.startswith("#"):
            break
        if line.startswith("#   "):
            blocks[-1].append(line[4:] + "\n")
        elif blocks[-1]:
            blocks.append([])
    return ["".join(b) for b in blocks if b and not b[0].startswith("./scripts/meshc")]
