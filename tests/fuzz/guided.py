"""Coverage-guided fuzzing of the decoders with atheris: `./scripts/check fuzz --guided`."""

import random
import sys
import tempfile
from pathlib import Path

import atheris

with atheris.instrument_imports(include=["meshrt.cluster"]):
    from tests.fuzz import decoders, wellformed


def corpus() -> list[bytes]:
    """Return the seed corpus of well-formed inputs."""
    rng = random.Random(1)
    terms = [b"\0" + wellformed.codec().terms.pack(wellformed.term(rng)) for _ in range(200)]
    streams = [b"\1" + decoders.stream([wellformed.message(rng)]) for _ in range(200)]
    streams += [b"\1" + decoders.stream(wellformed.row(rng)) for _ in range(50)]
    handshakes = [b"\2" + part for part in decoders.GENUINE] + [
        b"\3" + part for part in decoders.GENUINE
    ]
    return [*terms, *streams, *handshakes]


def main(inputs: int, seed: int) -> None:
    """Run `inputs` inputs and exit the process. atheris reports any failure."""
    with tempfile.TemporaryDirectory() as directory:
        for number, data in enumerate(corpus()):
            (Path(directory) / f"{number:04}").write_bytes(data)
        options = [f"-runs={inputs}", f"-seed={seed % 2**31}", "-max_len=4096", "-rss_limit_mb=600"]
        atheris.Setup([sys.argv[0], *options, "-timeout=5", directory], decoders.check_any)
        atheris.Fuzz()
