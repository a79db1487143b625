"""Service refactorings, which must preserve behaviour: convert an actor, add a state field."""

import sys

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, offered
from tests.support import forking

pytestmark = pytest.mark.slow

BANK = """\
type Request do
  Deposit(Int)
  Withdraw(Int, Pid)
  Balance(Pid)
end

## Money.
actor acc¦ount(balance :: Int) do
  receive do
    # More money.
    Deposit(amount) -> account(balance + amount)
    Withdraw(amount, customer) ->
      if amount > balance do
        send(customer, "no")
        account(balance)
      else
        send(customer, "${amount}")
        println("out")
        account(balance - amount)
      end
    Balance(customer) -> do
      send(customer, balance)
      account(balance)
    end
  end
end

fn main() do
  let pid = spawn(account, 100)
  send(pid, Deposit(20))
  send(pid, Withdraw(30, self()))
  receive do
    "no" -> println("nothing")
    money -> println("got ${money}")
  end
  send(pid, Balance(self()))
  receive do
    n -> println("${n}")
  end
end
"""

SERVICE = """\
## Money.
service Account do
  fn init(balance :: Int) do
    balance
  end

  # More money.
  cast Deposit(amount :: Int) do |balance|
    balance + amount
  end

  call Withdraw(amount :: Int) :: String do |balance|
    if amount > balance do
      (balance, "no")
    else
      let reply = "${amount}"
      println("out")
      (balance - amount, reply)
    end
  end

  call Balance() :: Int do |balance|
    (balance, balance)
  end
end

fn main() do
  let pid = Account.start(100)
  Account.deposit(pid, 20)
  case Account.withdraw(pid, 30) do
    "no" -> println("nothing")
    money -> println("got ${money}")
  end
  let n = Account.balance(pid)
  println("${n}")
end
"""


def output(editor: Editor) -> str:
    command = [sys.executable, "-m", "meshc", "run", str(editor.root / "main.mpl")]
    done = forking.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.stderr == ""
    return done.stdout


def test_actor_is_converted_to_a_service(shared: Editor) -> None:
    assert apply_action(shared, BANK, "Convert `account` to a service") == SERVICE
    assert output(shared) == "out\ngot 30\n90\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        # The actor exits.
        ("account(balance + amount)", 'println("end")'),
        # The reply is sent to a process other than the caller.
        ("Balance(self())", "Balance(pid)"),
        # The caller handles a timeout.
        ('    n -> println("${n}")\n', '    n -> println("${n}")\n    after 10 -> println("?")\n'),
        # The actor is used other than in a local `spawn`, or runs code before its `receive`.
        ("spawn(account, 100)", 'Node.spawn("a@b:1", account, 100)'),
        ("  receive do\n    # More", '  println("waits")\n  receive do\n    # More'),
    ],
)
def test_conversion_is_not_offered_if_a_service_would_behave_differently(
    shared: Editor, before: str, after: str
) -> None:
    assert before in BANK
    assert "Convert `account` to a service" not in offered(shared, BANK.replace(before, after))


COUNTER = """\
# Counts.
service Counter do
  fn in¦it(start :: Int) -> Int do
    start
  end

  call Next(by :: Int) :: Int do |n|
    if by < 0 do
      (n, n)
    else
      (n + by, n)
    end
  end

  cast Reset() do |_|
    0
  end
end

fn main() do
  let c = Counter.start(4)
  let _ = Counter.next(c, 2)
  println("${Counter.next(c, -1)}")
  Counter.reset(c)
  println("${Counter.next(c, 1)}")
end
"""

STRUCT = """\
struct CounterState do
  n :: Int
  added :: Int
end

# Counts.
service Counter do
  fn init(start :: Int) -> CounterState do
    CounterState { n: start, added: 0 }
  end

  call Next(by :: Int) :: Int do |state|
    if by < 0 do
      (state, state.n)
    else
      (%{state | n: state.n + by}, state.n)
    end
  end

  cast Reset() do |state|
    %{state | n: 0}
  end
end
"""


def test_adding_a_field_turns_the_state_into_a_struct(shared: Editor) -> None:
    title = "Add a field to the state of `Counter`"
    result = apply_action(shared, COUNTER, title)
    assert result.startswith(STRUCT)
    assert output(shared) == "6\n0\n"
    again = apply_action(shared, result.replace("service Counter", "service Cou¦nter"), title)
    assert "  added :: Int\n  added2 :: Int\nend" in again
    assert "CounterState { n: start, added: 0, added2: 0 }" in again
    assert output(shared) == "6\n0\n"


def test_adding_a_field_updates_struct_literals(shared: Editor) -> None:
    text = """\
struct Seen do
  names :: List<String>
  count :: Int
end

service Guests do
  fn init() = Seen {
    names: [],
    count: 0
  }

  cast Greet(name :: String) do |see¦n|
    Seen {
      names: name :: seen.names,
      count: seen.count + 1
    }
  end
end

fn main() = println("")
"""
    result = apply_action(shared, text, "Add a field to the state of `Guests`")
    assert "    count: 0,\n    added: 0\n  }" in result
    assert "      count: seen.count + 1,\n      added: seen.added\n    }" in result
