"""Runs of pytest in a subprocess, with the Mesh plugin."""

import os
import re
import subprocess
import sys
from pathlib import Path


def run(project: Path, *arguments: str, autoload: bool = False) -> str:
    """Run pytest and return its output, without durations.

    With `autoload`, pytest discovers the plugin through its entry point, and first applies
    assertion rewriting to all modules of the Mesh distribution.
    """
    plugins = [] if autoload else ["--disable-plugin-autoload", "-p", "mesh", "-p", "xdist"]
    # With these variables, pytest repeats whole messages in its summary and never shortens them.
    environment = {
        name: value for name, value in os.environ.items() if name not in ("CI", "BUILD_NUMBER")
    }
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", *plugins, *arguments],
        cwd=project,
        env=environment,
        stdout=subprocess.PIPE,
        text=True,
        timeout=300,
        check=False,
    )
    return re.sub(r" in \d+\.\d+s", "", done.stdout)
