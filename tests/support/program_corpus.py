"""The files of `tests/programs` as input for tests of the compiler's passes."""

from pathlib import Path

_FOLDER = Path(__file__).parents[1] / "programs"

PROGRAMS = sorted(path for path in _FOLDER.rglob("*.mpl") if path.parent != _FOLDER / "everyday")
"""The Mesh files, valid or not. The everyday programs are long and add no syntax, so they are
left out.
"""
