"""The entry point of `python -m meshc`."""

import os
import sys

if __name__ == "__main__":
    # Python puts the current directory first on `sys.path`. Moving it to the end is not enough: a
    # file there would still satisfy an optional import, such as `msvcrt` in `subprocess`.
    if not sys.flags.safe_path:
        first = sys.path.pop(0)
        if __file__ == os.path.join(first, "meshc", "__main__.py"):
            # This is a checkout that may not be installed, and `meshrt` is beside `meshc`.
            sys.path.append(first)
    try:
        from meshc.cli import main

        status = main()
    except KeyboardInterrupt:
        # The user pressed Ctrl-C while the CLI was still being imported.
        status = 130
    sys.exit(status)
