"""Table-driven tests: a `for` around `test` defines one test for each item."""

from pathlib import Path

import pytest

from tests.unit.cli.commands import output_of

TEXT = """
fn size(n :: Int) -> String = if n > 2 do "many" else "some" end

for (n, expected) in [(1, "some"), (3, "few")] do
  test("size of ${n}") do
    assert_eq(size(n), expected)
  end
end

describe("group") do
  let first = println("once for each test")
  let cases = [1, 2]
  for n in cases do
    setup do
      let more = n + 1
    end
    for m in [0, more_of(n)] do
      test("${n} and ${m}") do
        send(self(), (n, m, more))
        assert_receive (_, _, 2), 20
      end
    end
  end
end

fn more_of(n :: Int) -> Int = n * 10
"""


def test_each_case_runs_as_a_separate_test(tmp_path: Path) -> None:
    out = output_of(tmp_path, TEXT)
    printed = "once for each test\n"
    assert out == (
        "x.test.mpl\n"
        "  ✓ size of 1\n"
        "  ✗ size of 3\n"
        "    x.test.mpl:6: assert_eq failed\n"
        "      left:  many\n"
        "      right: few\n"
        f"{printed}  ✓ group > 1 and 0\n"
        f"{printed}  ✓ group > 1 and 10\n"
        f"{printed}  ✗ group > 2 and 0\n"
        "    x.test.mpl:20: assert_receive (_, _, 2) timed out after 20ms\n"
        "      in the mailbox: (2, 0, 3)\n"
        f"{printed}  ✗ group > 2 and 20\n"
        "    x.test.mpl:20: assert_receive (_, _, 2) timed out after 20ms\n"
        "      in the mailbox: (2, 20, 3)\n"
        "\n3 failed, 3 passed in 0.00s\n"
        "\nFiles: 1 failed, 0 passed in 0.00s (6 tests, 3 failed)\nstatus 1\n"
    )


@pytest.mark.slow
def test_case_can_be_selected_by_name(tmp_path: Path) -> None:
    assert "1 passed in 0.00s (1 test)" in output_of(tmp_path, TEXT, "-k", "size of 1")
