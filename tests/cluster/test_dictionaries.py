"""Generic code on another node gets the dictionaries that its types select."""

import signal
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import COOKIE, Program

pytestmark = pytest.mark.slow

SOURCE = """
interface Describe do
  fn describe(self) -> String
end

impl Describe for Int do
  fn describe(self) = "int"
end

impl Describe for DateTime do
  fn describe(self) = "time"
end

impl Describe for List where T: Describe do
  fn describe(self) = self.map(Describe.describe).join("+")
end

actor teller(value) do
  println("spawn ${value.describe()} ${Json.encode(value)}")
end

fn decoded<T>(sample :: T, text :: String) -> Bool = Json.decode(text) == Ok(sample)

struct Label<T> do
  value :: T
end

impl Display for Label do
  fn to_string(self) = self.value.describe()
end

fn shown(value) = "${Some(value)}"

fn total(numbers) = List.sum(numbers)

fn wrapped(node, value) = Node.spawn(node, teller, [value])

service Log do
  fn init() = 0

  call Tell(value) :: String do |count|
    (count + 1, value.describe() <> Json.encode([value]))
  end
end

fn main() do
  case Env.args() do
    [node] -> do
      Node.start("caller@127.0.0.1:0", "COOKIE")
      Node.connect(node)
      let time = DateTime.new(2024, 1, 2).unwrap()
      wrapped(node, time)
      Node.spawn(node, teller, 1)
      println("${Node.call(node, decoded, [time], "[\\"2024-01-02T00:00:00Z\\"]")}")
      println("${Node.call(node, total, [0.5].take(0))}")
      println(Node.call(node, shown, [Label { value: time }]).unwrap())
      let log = Global.whereis("log")
      println("${Log.tell(log, [time])} ${Log.tell(log, 1, timeout: 60000)}")
    end
    _ -> do
      Node.start("server@127.0.0.1:0", "COOKIE")
      Global.register("log", Log.start())
      println(Node.self())
    end
  end
  Timer.sleep(600000)
end
""".replace("COOKIE", COOKIE)


def test_remote_code_gets_dictionaries_by_name(program: Callable[..., Program]) -> None:
    server = program("main", SOURCE)
    caller = Program(server.path, server.first_line())
    for line in (
        "Ok(true)",
        "Ok(0.0)",
        "Some([time])",
        'time[["2024-01-02T00:00:00.000Z"]] int[1]',
    ):
        caller.expect(line)
    server.expect('spawn time ["2024-01-02T00:00:00.000Z"]')
    server.expect("spawn int 1")


SLOW_PEER = (
    SOURCE.partition("fn main()")[0]
    + """
fn main() do
  Node.start("node@127.0.0.1:0", "COOKIE")
  println(Node.self())
  for node in Env.args() do
    let label = Label { value: DateTime.new(2024, 1, 2).unwrap() }
    Node.connect(node)
    println("connected")
    let _ = IO.read_line()
    println("${Node.call(node, shown, label, timeout: 50)}")
    println("${Node.call(node, shown, [label], timeout: 60000)}")
  end
  Timer.sleep(600000)
end
""".replace("COOKIE", COOKIE)
)


def test_late_reply_does_not_answer_the_next_call(program: Callable[..., Program]) -> None:
    server = program("main", SLOW_PEER)
    caller = Program(server.path, server.first_line())
    caller.expect("connected")
    server.process.send_signal(signal.SIGSTOP)
    caller.write("stopped")
    caller.match(r"(?i)Err\(.*time.*\)")
    server.process.send_signal(signal.SIGCONT)
    caller.expect("Ok(Some([time]))")
