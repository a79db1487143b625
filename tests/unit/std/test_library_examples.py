"""Compile and run every example in the standard library's documentation."""

import os
import re
from pathlib import Path

import pytest

import meshrt.std
from meshc.tools.library_index import INTERNAL
from meshrt.library.functions import LIBRARY, LibraryFunction
from tests.support import forking
from tests.support.tiers import slow
from tests.unit.std.library_examples import (
    COMPILED_ONLY,
    DEFINITIONS,
    function,
    library,
    outcomes,
    plain_entries,
    statements,
)

meshrt.std.load()

PROCESSES = """
type Event do
  WorkerDown
  NodeLost
  Joined(String)
  Left(String)
  Entered(Pid<String>)
  Exited(Pid<String>)
  Socket(Frame)
  Notice((String, String)!String)
  Counted(Int)
end

@sharded service Board do
  fn init(_room :: String) = 0
  watch Page() :: Int do |count| count end
end

type Inquiry do
  Question(Pid<Int>)
end

actor printer() do
  receive do
    text -> println(text)
  end
  printer()
end

actor driver(_name :: String) do
  Timer.sleep(60000)
end

service Counter do
  fn init() = 0
  call Next() :: Int do |n| (n + 1, n) end
end

supervisor Fleet do
  child radio do
    start: fn -> spawn(printer) end
  end

  child engine do
    start: fn -> spawn(printer) end
  end
end

supervisor Taxis do
  strategy: simple_one_for_one
  child taxi do
    start: fn -> spawn(printer) end
  end
end

@cluster pub fn resize() = ()
"""

SERVERS = """
pub fn hello(_request) = HTTP.response(200, "hello")
fn show_user(request) = hello(request)
fn update_user(request) = hello(request)
fn on_connect(_conn :: Int) = 1
fn on_message(_conn :: Int, _text :: String) = 1
fn on_close(_conn :: Int) = 1
fn on_chunk(_chunk :: String) = ""
fn on_bytes(_chunk :: Bytes) = ""

actor browser(options) do
  Ws.connect("ws://127.0.0.1:8081", Socket, options: options).unwrap()
  receive do
    Socket(_) -> Timer.sleep(60000)
  end
end

actor acceptor(options) do
  receive do
    reply ->
      let on_connect = fn conn do
        send(reply, conn)
        1
      end
      spawn(fn -> Ws.serve(on_connect, on_message, on_close, 8081, options) end)
      Timer.sleep(10)
      spawn(browser, options)
      Timer.sleep(60000)
  end
end

fn accept(options) -> Int = Process.ask(spawn(acceptor, options), fn reply -> reply end)

actor session(socket :: Pid<Frame>) do
  receive do
    Socket(frame) -> send(socket, frame)
    _ -> ()
  end
  session(socket)
end

fn site() do
  let options = Ws.options() |> Ws.protocols(["chat.v2"])
  HTTP.router()
    |> HTTP.route("/hello", hello)
    |> HTTP.on_post("/users", fn _ -> HTTP.response(201, "created") end)
    |> HTTP.on_put("/logo", fn _ -> HTTP.response(201, "") end)
    |> HTTP.on_get("/live", fn request do
      Ws.upgrade(request, Socket, fn socket -> spawn(session, socket) end, options: options)
    end)
end

fn start_servers() do
  Sim.external("example.com", fn -> HTTP.serve(site(), 80) end)
  Sim.external("echo.example", fn -> Tcp.serve(7, Socket, fn s -> spawn(session, s) end) end)
end

fn settings(host, role) = %{"MESH_NODE_NAME" => "shop@${host}:4370", "MESH_NODE_ROLES" => role}

fn start_cluster() do
  Sim.start("a", settings("a", "web"), Node.start_from_env)
  Sim.start("b", settings("b", "gpu"), Node.start_from_env)
  Timer.sleep(1000)
end

fn with_request(example :: Fun(Request) -> ()!String) -> ()!String do
  let handler = fn request -> HTTP.response(200, "${example(request)}") end
  let router = HTTP.router()
    |> HTTP.on_post("/users/:id", handler)
    |> HTTP.on_upload("/videos", 100, handler)
  let form = "application/x-www-form-urlencoded"
  let headers = %{"Accept" => "text/html", "Cookie" => "theme=dark", "Content-Type" => form}
    .put("Idempotency-Key", "a1")
  let replies = ["/users/7?page=2", "/videos"].map(fn target do
    HTTP.dispatch(router, "POST", target, "tea=earl+grey", headers).body
  end)
  expect(replies.contains("Ok(())"), "as shown: ${replies}")
end
"""

DURABLE = """
@entity service Account do
  fn init(_owner :: String) = 0
  call Deposit(cents :: Int) :: Int do |balance| (balance + cents, balance + cents) end
end

fn approval() -> Signal<Bool> = Signal.of("approval")
fn progress() -> Stream<String> = Stream.of("progress")

@step fn charge(cents :: Int) -> String = "paid ${cents}"
@workflow fn checkout(cents :: Int) = charge(cents)

@workflow fn review() do
  Workflow.emit(progress(), "started")
  Workflow.receive(approval(), 60000)
end
"""

CHECK = "assert_eq(EXAMPLE(), Ok(()))"
SIMULATION = "Sim.run(1, fn do\n%s\nend)"
ON_A = 'assert_eq(Sim.on("a", fn -> EXAMPLE() end), Ok(Ok(())))'
RUN = """let run = Workflow.start("order-17", flow_EXAMPLE)
Entity.advance(2000)
assert_eq(Workflow.await(run, 20000), Ok(Ok(())))"""

READS_REQUEST = r"Request\.|HTTP\.(idempotency_key|request_id)"

# The definitions and the body of the test for the examples whose name matches. The first match
# counts. `EXAMPLE` is the function that runs the example, and `STATEMENTS` is its body.
CONTEXTS = {
    r"(Entity|Service)\.(cancel|delete|key)$": (
        "@entity service User_EXAMPLE do\nfn init(_name :: String) = 0\n"
        "call Check() :: ()!String do |n|\nlet check = fn do\nSTATEMENTS\nOk(())\nend\n"
        "(n, check())\nend\nend",
        'assert_eq(User_EXAMPLE.check("ann"), Ok(()))',
    ),
    r"Workflow\.(attempt_number|idempotency_key|retry|transaction)": (
        "@step fn step_EXAMPLE() = EXAMPLE()\n@workflow fn flow_EXAMPLE() = step_EXAMPLE()",
        RUN,
    ),
    r"Workflow\.(accept_|attempt|commit|deprecate_|emit|id|now|on_fail|patched|receive|sleep)": (
        "@workflow fn flow_EXAMPLE() = EXAMPLE()",
        RUN,
    ),
    r"Test\.any_": ("", f"Test.property(fn -> {CHECK} end)"),
    READS_REQUEST: ("", "assert_eq(with_request(EXAMPLE), Ok(()))"),
    r"Sim\.run": ("", CHECK),
    r"Sim\.": (
        "",
        SIMULATION
        % f"""Sim.start("a", fn -> [Sim.note("role", "leader"), Timer.sleep(5000)] end)
        Sim.start("b", fn -> [Timer.sleep(100), Sim.note("saved", ""), Timer.sleep(5000)] end)
        Timer.sleep(10)
        {CHECK}
        Timer.sleep(200)""",
    ),
    # These functions do not return.
    r"HTTP\.(serve|admin)": (
        "",
        SIMULATION
        % """Sim.external("example.com", EXAMPLE)
        let reply = Sim.on("example.com", fn -> HTTP.get("http://127.0.0.1:8080/hello") end)
        assert_eq(reply, Ok(Ok("hello")))""",
    ),
    r"Http\.|HTTP\.(get|post)|Tcp\.|Ws(Client)?\.": (
        "",
        SIMULATION % f'start_servers()\nSim.start("a", fn -> Timer.sleep(60000) end)\n{ON_A}',
    ),
    r"Node\.start": (
        "",
        SIMULATION
        % """start_cluster()
        Sim.start("c", fn -> Timer.sleep(60000) end)
        assert_eq(Sim.on("c", fn -> EXAMPLE() end), Ok(Ok(())))""",
    ),
    r"Node\.|Continuity\.": ("", SIMULATION % f"start_cluster()\n{ON_A}"),
    "": ("", CHECK),
}


# Each simulated machine loads the whole program, so the tests are split into several programs.
GROUPS = {
    "durable": r"Entity|Workflow|Test\.stub",
    "cluster": r"Node|Continuity",
    "simulation": r"Sim\.",
    "network": r"Http|HTTP\.(get|post|serve|admin)|Tcp|Ws",
    "other": "",
}


def group_of(entry: LibraryFunction) -> str:
    return next(group for group, names in GROUPS.items() if re.match(names, entry.name))


def program(entries: list[LibraryFunction]) -> str:
    """Return a program that prints each entry's name and the outcome of its example."""
    functions = [function(f"e{at}", entry) for at, entry in enumerate(entries)]
    calls = [f'  println("{entry.name} ${{e{at}()}}")\n' for at, entry in enumerate(entries)]
    return f"{DEFINITIONS}{''.join(functions)}fn main() do\n{''.join(calls)}end\n"


def as_test(name: str, entry: LibraryFunction) -> str:
    """Return the Mesh test of an example, with a function called `name`."""
    if entry.example.startswith("supervisor "):
        # The examples of `Singleton.get` start this supervisor.
        return f"{entry.example}\n"
    parameters = "request :: Request" if re.match(READS_REQUEST, entry.name) else ""
    code = function(name, entry, parameters=parameters)
    if entry.name in COMPILED_ONLY:
        return code
    definitions, body = next(v for names, v in CONTEXTS.items() if re.match(names, entry.name))
    if "STATEMENTS" in definitions:
        code, definitions = "", definitions.replace("STATEMENTS", statements(entry))
    return code + f'{definitions}\ntest("{entry.name}") do\n{body}\nend\n'.replace("EXAMPLE", name)


def test_every_function_has_documentation_and_an_example() -> None:
    assert [entry.name for entry in library() if not (entry.doc and entry.example)] == []


def test_examples_show_results_in_comments_instead_of_comparing_them() -> None:
    comparison = re.compile(r"^[^#]* == (?!.*\bend\b)", re.MULTILINE)
    assert [entry.name for entry in library() if comparison.search(entry.example)] == []
    assert [name for name in COMPILED_ONLY if "# " in LIBRARY[name].example] == []


def test_each_result_of_an_example_becomes_a_check() -> None:
    assert statements(LIBRARY["Job.async"]) == (
        'let job = Job.async(fn -> 2 + 3 end)\nexpect((Job.await(job)) == (Ok(5)), "Ok(5)")?'
    )


@pytest.mark.slow
@pytest.mark.parametrize("every", [8, *slow(1)])
def test_examples_without_processes_have_the_results_shown(tmp_path: Path, every: int) -> None:
    checked = plain_entries()[::every]
    lines, _ = outcomes(program(checked), tmp_path)
    assert lines == [f"{entry.name} Ok(())" for entry in checked]
    assert len(lines) * every > 150


@pytest.mark.slow
def test_examples_for_generated_test_code_run(tmp_path: Path) -> None:
    checked = [entry for entry in library() if entry.name in INTERNAL]
    lines, _ = outcomes(program(checked), tmp_path)
    assert lines == [f"{entry.name} Ok(())" for entry in checked]


@pytest.mark.slow
@pytest.mark.parametrize("group", GROUPS)
def test_examples_with_processes_have_the_results_shown(tmp_path: Path, group: str) -> None:
    """Run the other examples, and those of suspending functions again under the scheduler."""
    done_elsewhere = INTERNAL | {entry.name for entry in plain_entries() if not entry.suspends}
    checked = [e for e in library() if e.name not in done_elsewhere and group_of(e) == group]
    tests = "".join(as_test(f"e{at}", entry) for at, entry in enumerate(checked))
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    more = {"durable": DURABLE, "simulation": ""}.get(group, PROCESSES + SERVERS)
    (tmp_path / "examples.test.mpl").write_text(DEFINITIONS + more + tests)
    done = forking.meshc(["test", ".", "-j", "1", "--sim-seeds", "1"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stdout + done.stderr
    count = tests.count('\ntest("')
    assert f"{count} passed" in done.stdout and count > 20
