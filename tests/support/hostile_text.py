"""A string that tries to forge a line and control a terminal, and a check of the output."""

HOSTILE = "x\nFORGED\r\x1b[2J\x07\x7f\x85\x9b\u2028\u2029\u202e\u2066"
ESCAPED = r"x\nFORGED\r\u001b[2J\u0007\u007f\u0085\u009b\u2028\u2029\u202e\u2066"


def assert_harmless(output: str) -> None:
    """Assert that `output` shows `HOSTILE`, without a control character or a forged line."""
    assert "FORGED" in output
    for line in output.split("\n"):
        assert line.isprintable() and not line.startswith("FORGED"), ascii(line)
