"""The Mesh programs of the project, which are kept in the form of `meshc fmt`:
`./scripts/format`."""

from __future__ import annotations

import argparse
import re
import sys
from pathlib import Path

from meshc.cli.commands.fmt import Options, files_at, format_paths
from meshc.source import Source
from meshc.tools.formatter import formatted

ROOT = Path(__file__).parents[2]

EXCEPTIONS = {
    "tests/programs/syntax": "what the tests are about is how programs can be written",
    "tests/programs/rejected": "mistakes in named lines, many of which do not parse",
    "tests/unit/syntax/errors": "they do not parse",
    "tests/programs/modules/project/garden/plot.test.mpl": "it does not parse",
}
"""Folders and files whose programs stay as they are written, and why."""

_BLOCK = re.compile(r"(?<=^```mesh)((?: [^ \n]+)?\n)((?:.*\n)*?)(?=```$)", re.MULTILINE)


def programs() -> list[str]:
    """The paths of all programs that are to be in the standard form, from the root on."""
    found = (str(Path(path).relative_to(ROOT)) for path in files_at(str(ROOT)))
    return [path for path in found if not path.startswith(tuple(EXCEPTIONS))]


def documents() -> list[Path]:
    """The documents whose blocks of Mesh are to be in the standard form. Those of errors.md are
    made from the pages of the codes, and often wrong."""
    found = (ROOT / "docs").rglob("*.md")
    return [ROOT / "README.md", *sorted(path for path in found if path.name != "errors.md")]


def document(text: str) -> str:
    """A document with its programs in the standard form; those with mistakes stay."""

    def block(found: re.Match[str]) -> str:
        name, program = found.groups()
        if name != "\n" and not name.endswith(".mpl\n"):
            return found[0]
        path = name.strip() or "main.mpl"
        return name + (formatted(Source(path, program)) or program)

    return _BLOCK.sub(block, text)


def main(*, check: bool) -> int:
    """Format everything, or look whether all is formatted; the exit status."""
    status = format_paths(programs(), Options(check=check))
    for path in documents():
        old = path.read_text()
        new = document(old)
        if new != old and check:
            sys.stderr.write(f"  would reformat: {path.relative_to(ROOT)}\n")
            status = 1
        elif new != old:
            path.write_text(new)
    return status


if __name__ == "__main__":
    parser = argparse.ArgumentParser(
        prog="./scripts/format",
        description="Format all Mesh programs of the repository, including those in documents.",
    )
    parser.add_argument("--check", action="store_true", help="write nothing, and fail on a change")
    sys.exit(main(check=parser.parse_args().check))
