"""The trace contexts of the casts that a key holds."""

import os
from contextlib import closing
from pathlib import Path

import pytest

from tests.support.forking import meshc
from tests.support.trace_collector import PARENT, Collector, outline

PROGRAM = """\
@sharded service Account do
  fn init(_owner :: String) = 0

  call Pay() :: () do |balance|
    Trace.span("inner", fn -> Account.deposit("bob") end)
    Account.deposit("bob")
    (balance, ())
  end

  cast Deposit() do |balance|
    balance + 1
  end

  call Balance() :: Int do |balance|
    (balance, balance)
  end
end

fn main() do
  let context = Env.get("CONTEXT", "")
  Trace.resume(context, "command", fn -> Account.pay("ann") end)
  println("${Account.balance("bob")}")
end
"""


@pytest.mark.slow
def test_held_cast_is_a_child_of_the_span_of_its_line(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text(PROGRAM)
    with closing(Collector()) as collector:
        settings = {"OTEL_EXPORTER_OTLP_ENDPOINT": collector.url, "OTEL_SERVICE_NAME": "a"}
        settings["CONTEXT"] = f"00-{1:032x}-{PARENT}-01"
        result = meshc(["run", "main.mpl"], tmp_path, {**os.environ, **settings})
        assert result.stdout == "2\n", result.stderr
        assert sorted(outline(collector.trace(1, 6))[3:]) == [
            "        Account.deposit CONSUMER a",
            "      Account.deposit CONSUMER a",
            "      inner INTERNAL a",
        ]
