"""Formatting of the repository's Mesh programs with `meshc fmt`: `./scripts/format`."""

import argparse
import re
import sys
from pathlib import Path

from meshc.cli.commands.fmt import Options, files_at, format_paths
from meshc.source import Source
from meshc.tools.formatter import format_source

ROOT = Path(__file__).parents[2]

EXCEPTIONS = {
    "tests/programs/syntax": "they test alternative ways to write a program",
    "tests/programs/rejected": "errors are pinned to lines, and many files do not parse",
    "tests/unit/syntax/errors": "they do not parse",
    "tests/programs/modules/project/garden/plot.test.mpl": "it does not parse",
}
"""The directories and files that are not formatted, each with the reason."""

_BLOCK = re.compile(r"(?<=^```mesh)((?: [^ \n]+)?\n)((?:.*\n)*?)(?=```$)", re.MULTILINE)


def programs() -> list[str]:
    """Return the paths of all programs to format, relative to the repository root."""
    found = (str(Path(path).relative_to(ROOT)) for path in files_at(str(ROOT)))
    return [path for path in found if not path.startswith(tuple(EXCEPTIONS))]


def documents() -> list[Path]:
    """Return the documents whose Mesh code blocks are formatted.

    errors.md is excluded: it is generated from the error code pages, and many of its examples are
    invalid on purpose.
    """
    found = (ROOT / "docs").rglob("*.md")
    return [ROOT / "README.md", *sorted(path for path in found if path.name != "errors.md")]


def document(text: str) -> str:
    """Return a document with its Mesh code blocks formatted, except those with syntax errors."""

    def block(found: re.Match[str]) -> str:
        name, program = found.groups()
        if name != "\n" and not name.endswith(".mpl\n"):
            return found[0]
        path = name.strip() or "main.mpl"
        return name + (format_source(Source(path, program)) or program)

    return _BLOCK.sub(block, text)


def main(*, check: bool) -> int:
    """Format all programs and documents, or only check them, and return the exit status."""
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
