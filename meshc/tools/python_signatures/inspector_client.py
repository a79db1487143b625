"""Questions to the process that looks at Python packages, and its answers."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from typing import Any

_HOME = os.path.dirname(
    os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
)
_START = """
import sys
sys.path.append({path!r})
from meshc.tools.python_signatures.inspector import main
main()
"""

PATIENCE = 10.0
"""Seconds for all answers together: to import a package may take long, or for ever."""


def ask(root: str, questions: list[Any]) -> list[Any] | None:
    """The answers, for a project in the directory `root`; None if there are none in time."""
    # The current directory is not on its path: a `types.py` there is not the standard library's.
    command = [sys.executable, "-P", "-c", _START.format(path=_HOME), root]
    text = "".join(json.dumps(question) + "\n" for question in questions)
    try:
        done = subprocess.run(
            command, input=text, capture_output=True, text=True, timeout=PATIENCE, check=False
        )
    except subprocess.TimeoutExpired:
        return None
    answers = [json.loads(line) for line in done.stdout.splitlines()]
    return answers if len(answers) == len(questions) else None
