"""Selection of the checked build. Importing this module registers it with the compiler."""

import sys
from pathlib import Path
from zlib import crc32

from meshc import cli
from meshc.optimize.pipeline import ALL_PASSES, CHECKED_BUILDS
from tests.checked_build import lowering

# The build cache notices only the changes of `meshc` and `meshrt`.
_NAME = f"checked-{crc32(Path(lowering.__file__).read_bytes()):08x}"
CHECKED_BUILDS[_NAME] = lowering.Assertions

CHECKED_BUILD = ALL_PASSES | {_NAME}
"""The value of `disabled` that selects the checked build."""

CHECKED_MESHC = [
    sys.executable,
    "-c",
    # The current directory must not be on the path, as with `python -m meshc`.
    f"import sys; del sys.path[0]; sys.path.append({lowering.ROOT!r})\n"
    "from tests.checked_build.launcher import main; sys.exit(main())",
]
"""A replacement for `forking.MESHC` whose `run`, `build` and `test` use the checked build."""


def main() -> int:
    """Run the `meshc` command in `sys.argv` in the checked build, and return its exit status."""
    sys.argv[2:2] = [f"--disable-pass={name}" for name in sorted(CHECKED_BUILD)]
    return cli.main()
