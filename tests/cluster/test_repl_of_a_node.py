"""`meshc repl --node`: a node that allows remote REPL sessions evaluates and logs each input."""

import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import COOKIE, Member, Program, killing_programs
from tests.support import forking
from tests.support.free_ports import reserved_ports
from tests.support.log_lines import without_heads

MODULE = "pub fn price(id :: Int) -> Int = id * 3\n"
MAIN = """\
from Prices import price

actor clerk() do
  receive do
    _ -> clerk()
  end
end

fn main() do
  let _ = Node.start("shop@127.0.0.1:PORT", "COOKIE")
  let _ = Process.register("clerk", spawn(clerk))
  println("up ${price(1)}")
end
"""


def shop(directory: Path, port: int, **environment: str) -> Program:
    (directory / "prices.mpl").write_text(MODULE)
    (directory / "main.mpl").write_text(MAIN.replace("PORT", str(port)).replace("COOKIE", COOKIE))
    program = Program(directory, **environment)
    program.expect("up 3")
    return program


def ask(text: str, directory: Path, port: int, cookie: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [
            *(sys.executable, "-m", "meshc", "repl", "--cookie", cookie),
            *("--node", f"shop@127.0.0.1:{port}"),
        ],
        input=text,
        cwd=directory,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.slow
def test_inputs_are_evaluated_and_logged_on_the_node(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port, MESH_REPL="allow")
        text = 'Node.self()\nlet n = Prices.price(5)\nn + 1\nprintln("hi")\n:ps\n1 / 0\n'
        done = ask(text, tmp_path, port, COOKIE)
        lines = done.stdout.splitlines()
        assert lines[:4] == [
            f'"shop@127.0.0.1:{port}" :: String',
            "Defined: n :: Int",
            "16 :: Int",
            "hi",
        ]
        assert any(" clerk " in line and "main.mpl:" in line for line in lines)
        assert without_heads(lines[-1]) == "Mesh panic at <repl>:1: division by zero"
        assert done.returncode == 1
        log = program.end(signal.SIGTERM)[2]
        assert all(repr(line + "\n") in log for line in text.splitlines() if line[0] != ":")
        assert "opened by" in log and log.rstrip().endswith("closed")


@pytest.mark.slow
@pytest.mark.parametrize("loss", [signal.SIGTERM, signal.SIGKILL])
def test_session_of_a_lost_repl_is_closed(tmp_path: Path, loss: signal.Signals) -> None:
    # After SIGTERM, the REPL itself must close the session.
    interval = 3600 if loss == signal.SIGTERM else 3
    constants = {"meshrt.cluster.repl.remote.HEARTBEAT_SECONDS": interval}
    with killing_programs():
        node = Member("a", constants=constants, MESH_REPL="allow")
        repl = forking.Popen(
            [*forking.MESHC, "repl", "--cookie", COOKIE, "--node", node.name],
            stdin=subprocess.PIPE,
            cwd=tmp_path,
            text=True,
        )
        try:
            assert repl.stdin is not None
            repl.stdin.write("Timer.sleep(3600000)\n")
            repl.stdin.flush()
            node.error("Timer.sleep")
            repl.send_signal(loss)
            node.error("Mesh repl .*: closed")
        finally:
            repl.kill()
            repl.communicate()


@pytest.mark.slow
def test_session_calls_a_sharded_service_but_cannot_define_one(tmp_path: Path) -> None:
    members = "fn init(key :: Int) = key\ncall Next() :: Int do |n| (n + 1, n) end"
    desk = f"@sharded service Desk do\n{members}\nend\n"
    (tmp_path / "desks.mpl").write_text(desk)
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port, MESH_REPL="allow")
        text = f"Desks.Desk.next(7)\n{desk}Desks.Desk.next(7, timeout: 30000)\n"
        done = ask(text, tmp_path, port, COOKIE)
        assert done.stdout.splitlines() == ["7 :: Int", "8 :: Int"]
        assert "a sharded service of a node cannot be defined in the REPL" in done.stderr
        program.end(signal.SIGTERM)


@pytest.mark.slow
def test_connect_command_switches_between_local_and_remote_sessions(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port, MESH_REPL="allow")
        node = f"shop@127.0.0.1:{port}"
        text = f"""\
let n = 1
:connect {node}
Node.self()
let clerk = Process.whereis("clerk")
let n = Prices.price(5)
:trace 2
send(clerk, "tea")
n
:connect
n
:connect nobody@127.0.0.1:{port}
n
"""
        done = forking.run(
            [sys.executable, "-m", "meshc", "repl", "--cookie", COOKIE],
            input=text,
            cwd=tmp_path,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        assert done.stdout.splitlines() == [
            "Defined: n :: Int",
            f"Connected to {node}. Type `:connect` to switch back.",
            f'"{node}" :: String',
            "Defined: clerk :: Pid",
            "Defined: n :: Int",
            "<0.2> is traced.",
            '<0.2> received "tea"',
            "15 :: Int",
            "Switched back to the original session.",
            "1 :: Int",
            "1 :: Int",
        ]
        assert done.stderr.startswith("Error: ") and done.returncode == 1
        log = program.end(signal.SIGTERM)[2]
        assert ": closed\n" in log


@pytest.mark.slow
def test_session_requires_mesh_repl_allow_and_the_cookie(tmp_path: Path) -> None:
    with reserved_ports(1) as (port,):
        program = shop(tmp_path, port)
        done = ask("1\n", tmp_path, port, COOKIE)
        assert (done.stdout, done.returncode) == ("", 1)
        assert "started with MESH_REPL=allow" in done.stderr
        done = ask("1\n", tmp_path, port, "another cookie")
        assert (done.stdout, done.returncode) == ("", 1)
        assert "do the cookies differ?" in done.stderr
        assert "Mesh repl" not in program.end(signal.SIGTERM)[2]


# ---------------------------------------------------------------- the node's own code

BANK = {
    "mesh.toml": """\
[package]
name = "bank"
version = "1.0.0"

[dependencies]
money = { path = "money" }
""",
    "money/mesh.toml": '[package]\nname = "money"\nversion = "1.0.0"\n',
    "money/money.mpl": "pub fn cents(euros :: Int) -> Int = euros * 100\n",
    "accounts.mpl": """\
import Money

let currency = println("evaluating a let")

@entity service Account do
  fn init(_owner :: String) = 0

  call Deposit(euros :: Int) :: Int do |balance|
    (balance + Money.cents(euros), balance + Money.cents(euros))
  end
end

service Counter do
  fn init() = 0
  call Next() :: Int do |n| (n + 1, n + 1) end
end

@step pub fn fee(n :: Int) -> Int = n + 1

@workflow pub fn charge(n :: Int) -> Int = fee(n) * 2
""",
    "shapes.mpl": """\
pub interface Shape do
  fn area(self) -> Int
  fn name(self) -> String
end

pub struct Square do
  side :: Int
end

impl Shape for Square do
  fn area(self) -> Int = self.side * self.side

  # No generic code of the node calls this method.
  fn name(self) -> String do
    Timer.sleep(1)
    "square"
  end
end

pub fn total<T>(shapes :: List<T>) -> Int where T: Shape = shapes.map(fn s -> s.area() end).sum()

pub fn unit() -> Int = total([Square { side: 1 }])

pub fn labelled(value, shape) = "${value}: ${total([shape])}"

# Only the entry module makes this function suspend.
pub fn apply(f :: Fun(Int, Int, Int) -> Int) -> Int = f(1, 2, 3)

# Only a session passes it a function that suspends.
pub fn apply_two(f :: Fun(Int, Int, Int, Int) -> Int) -> Int = f(1, 2, 3, 4)

pub fn cube(a, shape) = (a * a * a, total([shape]))
""",
    "ledger.mpl": """\
pub type Event do
  Sold(Int)
  Total(Pid<Int>)
end

actor ledger(sum :: Int) do
  receive do
    Sold(n) -> ledger(sum + n)
    Total(pid) ->
      send(pid, sum)
      ledger(sum)
  end
end

pub fn book() -> Name<Event> = Name.of("book")
""",
    "tables.py": """\
import sys

from meshrt.durable.schema.registry import REGISTRATIONS
from meshrt.process.core.function_references import FACTORIES
from meshrt.process.core.named_dictionaries import DICTIONARIES
from meshrt.process.core.spawning import FUNCTIONS
from meshrt.values import TYPES


def entries():
    modules = {name: module for name, module in sys.modules.items() if name.startswith("mesh.")}
    tables = [modules, TYPES, FUNCTIONS, FACTORIES, DICTIONARIES, *map(vars, modules.values())]
    tables = [table for table in tables if "repl" not in str(table.get("__name__"))]
    found = [(str(key), value) for table in tables for key, value in table.items()]
    return [entry for entry in found if "repl" not in entry[0].lower()], len(REGISTRATIONS)


FIRST = []


def changed():
    now, registrations = entries()
    FIRST.append((now, registrations))
    before = {(key, id(value)) for key, value in FIRST[0][0]}
    names = [key for key, value in now if (key, id(value)) not in before]
    return names + ["schema"] * (registrations - FIRST[0][1])
""",
    "main.mpl": """\
import Accounts
import Ledger
import Shapes

@python("tables.changed", :here) fn changed() -> List<String>

fn main() do
  let _ = Node.start("shop@127.0.0.1:PORT", "COOKIE")
  let _ = Name.register(Ledger.book(), spawn(Ledger.ledger, 0))
  Shapes.apply(fn a, _, _ ->
    Timer.sleep(1)
    a
  end)
  Account.deposit("ann", 1)
  let _ = Workflow.await(Workflow.start("first", Accounts.charge, 1), 30000)
  changed()
  println("up")
  for _ in IO.lines() do
    println("${Account.deposit("ann", 1)} ${changed()}")
  end
end
""",
}

# Each input with its output.
USES = {
    'Accounts.Account.deposit("ann", 1)': "200 :: Int",
    "Money.cents(2)": "200 :: Int",
    'Workflow.await(Workflow.start("second", Accounts.charge, 4), 30000).unwrap()': "10 :: Int",
    "Accounts.Counter.next(Accounts.Counter.start())": "1 :: Int",
    "from Shapes import Shape, Square": "Defined: Shape\nDefined: Square",
    "let square = Square { side: 3 }": "Defined: square :: Shapes.Square",
    "Shapes.total([square, square])": "18 :: Int",
    "fn label(x) = Shapes.labelled(x, square)": "Defined: label :: (A) -> String",
    "label([1])": '"[1]: 9" :: String',
    "Shapes.cube(2, square)": "(8, 9) :: (Int, Int)",
    "Shapes.apply(fn a, b, c -> a + b + c end)": "6 :: Int",
    "fn slow(a :: Int, _b :: Int, _c :: Int, d :: Int) do Timer.sleep(1); a + d end": (
        "Defined: slow :: (Int, Int, Int, Int) -> Int"
    ),
    "Shapes.apply_two(slow)": "5 :: Int",
    'fn both<T>(s :: T) -> String where T: Shape = "${s.name()} ${s.area()}"': (
        "Defined: both :: (A) -> String where A: Shape"
    ),
    "Node.map([1], fn n -> n + square.side end)": "[Ok(4)] :: List<Result<Int, String>>",
    "both(square)": '"square 9" :: String',
    "let book = Name.whereis(Ledger.book()).unwrap()": "Defined: book :: Pid<Event>",
    "send(book, Ledger.Sold(2))": "",
    "Process.ask(book, fn reply -> Ledger.Total(reply) end)": "2 :: Int",
    # These names hide those of the program only in the session.
    "struct Square do name :: String end": "Defined: Square",
    "impl Display for Square do fn to_string(self) -> String = self.name end": "",
    'Shapes.labelled([Square { name: "mine" }], square)': '"[mine]: 9" :: String',
}

# With these definitions, the node's generic functions take further dictionaries.
VECTORS = """
struct Vector<T> do
  x :: T
end

type Ints = Vector<Int>

impl Mul for Ints do
  type Output = Int
  fn mul(self, other :: Vector<Int>) -> Int = self.x * other.x
end
"""


@contextmanager
def bank(
    directory: Path, options: list[str] | None = None, main: str = ""
) -> Iterator[tuple[Program, int]]:
    """Run the project `BANK` from its source, or else from a build with these options."""
    with reserved_ports(1) as (port,):
        for name, text in (BANK | {"main.mpl": BANK["main.mpl"] + main}).items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            (directory / name).write_text(text.replace("PORT", str(port)).replace("COOKIE", COOKIE))
        path = directory if options is None else directory / "bank"
        if options is not None:
            build = [sys.executable, "-m", "meshc", "build", str(directory), "-o", str(path)]
            forking.run([*build, *options], capture_output=True, timeout=60, check=True)
        program = Program(path, MESH_REPL="allow", MESH_STORE=f"sqlite:{directory}/bank.db")
        program.expect("evaluating a let")
        program.expect("up")
        yield program, port
        assert program.end(signal.SIGTERM)[1] == []


@pytest.mark.parametrize(
    ("options", "main"),
    [
        pytest.param(None, "", id="source"),
        pytest.param(None, VECTORS, id="dictionaries", marks=pytest.mark.slow),
        pytest.param([], "", id="built", marks=pytest.mark.slow),
        pytest.param(["--no-optimize"], "", id="unoptimized", marks=pytest.mark.slow),
    ],
)
def test_session_calls_the_code_of_the_node_and_changes_none_of_it(
    tmp_path: Path, options: list[str] | None, main: str
) -> None:
    with bank(tmp_path, options, main) as (program, port):
        done = ask("\n".join(USES), tmp_path, port, COOKIE)
        assert done.stderr == ""
        assert done.stdout.splitlines() == "\n".join(filter(None, USES.values())).splitlines()
        program.write("")
        assert program.first_line() == "300 []"


@pytest.mark.slow
def test_session_with_other_source_is_refused_and_can_use_the_rest(tmp_path: Path) -> None:
    deployed, edited = tmp_path / "deployed", tmp_path / "edited"
    with bank(deployed) as (program, port):
        shutil.copytree(deployed, edited, ignore=shutil.ignore_patterns("bank.db*"))
        (edited / "money/money.mpl").write_text("pub fn cents(euros :: Int) -> Int = 7\n")
        (edited / "draft.mpl").write_text("pub fn one() = 1\n")
        text = f"""\
Accounts.fee(1)
Draft.one()
:reload
:load accounts.mpl
Shapes.unit()
:connect shop@127.0.0.1:{port}
Shapes.unit()
"""
        done = ask(text, edited, port, COOKIE)
        advice = "use the node's source and version of Mesh"
        assert done.stderr.splitlines() == [
            f"Error: module `Money` differs from the node's; {advice}",
            f"Error: module `Draft` is not in the node's program; {advice}",
            "Error: a remote session cannot replace the modules of the node's program",
            f"Error: module `Money` differs from the node's; {advice}",
        ]
        assert done.stdout.splitlines()[::2] == ["1 :: Int", "1 :: Int"]
        program.write("")
        assert program.first_line() == "200 []"


@pytest.mark.slow
def test_trace_command_takes_a_global_name_and_a_variable(tmp_path: Path) -> None:
    with bank(tmp_path) as (_, port):
        text = """\
let ledger = Name.whereis(Ledger.book()).unwrap()
ledger
:trace book
send(ledger, Ledger.Sold(1))
:trace ledger
:trace <other@host:1.1.1>
"""
        done = ask(text, tmp_path, port, COOKIE)
        pid = done.stdout.splitlines()[1].removesuffix(" :: Pid<Event>")
        assert done.stdout.splitlines()[2:] == [
            f"{pid} is traced.",
            f"{pid} received Sold(1)",
            f"{pid} is no longer traced.",
        ]
        assert done.stderr.startswith("Error: no such process <other@host:1.1.1>;")
