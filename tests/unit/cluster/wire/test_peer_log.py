"""Rate limiting, deduplication and escaping of a node's log lines."""

from meshrt.cluster.wire.peer_log import (
    BURST,
    SECONDS_BETWEEN_EQUAL,
    SECONDS_PER_LINE,
    Reporter,
    printable,
)


def test_excess_lines_are_suppressed_and_counted() -> None:
    now = 0.0
    lines: list[str] = []
    report = Reporter(lines.append, clock=lambda: now)
    for i in range(1000):
        report(f"line {i}")
    assert lines == [f"mesh node: line {i}\n" for i in range(BURST)]
    now = SECONDS_PER_LINE
    report("another")
    report("too soon")
    left_out = 1000 - BURST
    assert lines[BURST:] == [f"mesh node: another (and {left_out} more lines suppressed)\n"]
    now = 1e6
    for i in range(1000):
        report(f"again {i}")
    assert len(lines) == 2 * BURST + 1


def test_repeated_line_is_suppressed_temporarily() -> None:
    now = 0.0
    lines: list[str] = []
    report = Reporter(lines.append, clock=lambda: now)
    for _ in range(10):
        report("cannot connect to b")
        report("cannot connect to c")
    assert lines == ["mesh node: cannot connect to b\n", "mesh node: cannot connect to c\n"]
    now = SECONDS_BETWEEN_EQUAL
    report("cannot connect to b")
    assert lines[2:] == ["mesh node: cannot connect to b (and 18 more lines suppressed)\n"]


def test_untrusted_text_is_escaped_and_truncated() -> None:
    assert printable("a\nb\x1b[31m\x00ü\u202e") == r"a\nb\u001b[31m\u0000ü\u202e"
    assert printable("x" * 10_000) == "x" * 300 + "… (9700 more characters)"
