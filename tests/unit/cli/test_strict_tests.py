"""Detection of leaked processes and unread messages with `meshc test --strict`."""

from pathlib import Path

import pytest

from tests.unit.cli.commands import output_of

TEXT = """
actor clerk(customer :: Pid<String>) do
  receive do
    "tea" -> send(customer, "Here you are.")
  end
end

test("clean") do
  send(spawn(clerk, self()), "tea")
  assert_receive "Here you are."
end

test("messages") do
  send(self(), 1)
  send(self(), 2)
  assert_receive 2
end

test("processes") do
  let c = spawn(clerk, self())
  send(c, "cake")
  let mock = Test.mock_actor(fn _ -> "ok" end)
end
"""


@pytest.mark.slow
def test_strict_fails_tests_that_leak_messages_or_processes(tmp_path: Path) -> None:
    assert output_of(tmp_path, TEXT).endswith("status 0\n")
    out = output_of(tmp_path, TEXT, "--strict")
    assert out.startswith(
        "x.test.mpl\n  ✓ clean\n"
        "  ✗ messages\n    the test left an unread message: 1\n"
        "  ✗ processes\n    x.test.mpl:3: clerk is still running after the test\n"
        '    x.test.mpl:3: clerk left an unread message: "cake"\n\n2 failed, 1 passed'
    ), out


def test_strict_reports_leaks_after_a_failed_assertion_but_not_after_a_panic(
    tmp_path: Path,
) -> None:
    tests = """
test("both") do
  send(self(), "mail")
  spawn(clerk, self())
  assert(false)
end

test("ends early") do
  send(self(), "mail")
  spawn(clerk, self())
  panic("here")
end
"""
    text = TEXT.partition("test(")[0] + tests
    assert output_of(tmp_path, text, "--strict").startswith(
        "x.test.mpl\n  ✗ both\n    x.test.mpl:12: assert failed: false\n"
        '    the test left an unread message: "mail"\n'
        "    x.test.mpl:3: clerk is still running after the test\n"
        "  ✗ ends early\n    x.test.mpl:18: panic: here\n\n2 failed"
    )


def test_a_message_may_arrive_while_a_report_formats_the_mailbox(tmp_path: Path) -> None:
    text = """
struct Note do
  owner :: Pid
end deriving(Eq)

impl Debug for Note do
  fn inspect(self) -> String do
    send(self.owner, :late)
    "note"
  end
end

test("unread") do
  send(self(), Note { owner: self() })
end

test("missed") do
  send(self(), Note { owner: self() })
  assert_receive :never, 0
end
"""
    out = output_of(tmp_path, text, "--strict")
    assert "  ✗ unread\n    the test left an unread message: note\n  ✗ missed\n" in out
    assert "in the mailbox: note\n" in out
    assert "internal error" not in out
