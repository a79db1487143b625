"""The client of the inspector subprocess."""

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

TIMEOUT_SECONDS = 10.0
"""The timeout for a whole batch of queries, because an import can be slow or hang."""


def ask(root: str, questions: list[Any]) -> list[Any] | None:
    """Run queries for the project in `root`. Return the responses, or None on a timeout or
    crash.
    """
    # With -P, a `types.py` in the current directory cannot shadow the standard library.
    command = [sys.executable, "-P", "-c", _START.format(path=_HOME), root]
    text = "".join(json.dumps(question) + "\n" for question in questions)
    try:
        done = subprocess.run(
            command,
            input=text,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return None
    answers = [json.loads(line) for line in done.stdout.splitlines()]
    return answers if len(answers) == len(questions) else None
