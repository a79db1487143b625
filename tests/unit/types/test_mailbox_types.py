"""Programs that would put a message of the wrong type into a typed mailbox."""

from collections.abc import Callable
from typing import Any

import pytest

Check = Callable[[str], Any]

ACTORS = """
actor keep(items) do
  receive do item -> keep(item :: items) end
end
actor add() do
  let first = receive do n -> n end
  receive do n -> println("${first + n}") end
end
actor echo() do
  receive do (value, caller) -> send(caller, value) end
  echo()
end
actor show() do
  while true do
    receive do message -> println("${message}") end
  end
end
"""


def errors(check: Check, definitions: str, body: str) -> list[str]:
    checked = check(f"{ACTORS}\n{definitions}\nfn main() do\n{body}\nend")
    return [report.code for report in checked.diagnostics if report.severity == "error"]


RECEIVES_INT = "receive do 1 -> () end\nend"
TWO_TYPES = "send(p, 1)\nsend(p, 1.5)"
MAKER = """
interface Maker do
  fn make(self, items :: List<T>) -> Pid<T>
end
impl Maker for Int do
  fn make(self, items) = spawn(keep, items)
end
fn make_with(maker) = maker.make([])
"""


@pytest.mark.parametrize(
    ("definitions", "binding"),
    [
        ("", "let p = spawn(keep, [])"),
        ("", "let p = spawn(add)"),
        ("", "let start = add\nlet p = spawn(start)"),
        ("fn start() = spawn(keep, [])", "let (p, _) = (start(), 1)"),
        ("let p = spawn(keep, [])", ""),
        ("", 'let p = Node.spawn("a@b:1", keep, [])'),
        ("actor first() do\nreceive do n -> keep([n]) end\nend", "let p = spawn(first)"),
        (MAKER, "let p = make_with(1)"),
    ],
)
def test_a_process_that_keeps_messages_has_one_message_type(
    check: Check, definitions: str, binding: str
) -> None:
    assert errors(check, definitions, f"{binding}\n{TWO_TYPES}") == ["E0014"]


@pytest.mark.parametrize(
    "start",
    [
        "fn start(items) do\nlet p = spawn(keep, items)\nfn(item) -> send(p, item) end\nend",
        """
        @python("collections.deque") type Deque<T>
        @python("collections.deque") fn deque<T>(items :: List<T>) -> Deque<T>
        @python("queue.append(item)") fn push<T>(queue :: Deque<T>, item :: T) -> ()
        fn start(items) do
          let queue = deque(items)
          fn(item) -> push(queue, item) end
        end
        """,
    ],
)
def test_a_function_that_hides_state_has_one_type(check: Check, start: str) -> None:
    assert errors(check, start, "let put = start([])\nput(1)\nput(1.5)") == ["E0001"]


@pytest.mark.parametrize(
    ("definitions", "code"),
    [
        ("actor a(p) do\nProcess.monitor(p, 1.5)\nreceive do 1 -> () end\nend", "E0001"),
        ('actor a() do\nreceive do 1 -> "n" |> Node.monitor(1.5) end\nend', "E0001"),
        ("let ref = Process.monitor(Process.self(), 1)", "E0015"),
        ("service S do\ncast Watch(p) do |n| Process.monitor(p, 1) end\nend", "E0015"),
        ("let watch :: Fun(Pid, Int) -> Int = Process.monitor", "P0002"),
        (f"actor a() do\nNode.subscribe(String.trim, String.trim)\n{RECEIVES_INT}", "E0001"),
        (f"actor a() do\nNode.subscribe(String.length, String.trim)\n{RECEIVES_INT}", "E0001"),
        (f"actor a(g) do\ng |> Group.subscribe(Some, Some)\n{RECEIVES_INT}", "E0001"),
        (f"actor a(g :: Group<Int>) do\ng.subscribe(Some, Some)\n{RECEIVES_INT}", "E0001"),
        ("let watch = fn g -> Group.subscribe(g, Some, Some) end", "E0015"),
        ("let subscribe = Node.subscribe", "P0002"),
        (
            "actor a() do\nNode.subscribe(String.length, fn _ -> receive do n -> n end end)\nend",
            "E0063",
        ),
    ],
)
def test_a_monitor_delivers_only_the_message_type_of_its_caller(
    check: Check, definitions: str, code: str
) -> None:
    assert errors(check, definitions, "()") == [code]


RUNNERS = """
actor strings(task) do
  receive do text -> println(text) end
  task()
end
actor any(task) do task() end
actor tasks() do
  receive do task -> task() end
end
"""
NEEDS_INT = 'let task = fn -> receive do n -> println("${n + 1}") end end'


@pytest.mark.parametrize(
    ("definitions", "body"),
    [
        ("", "spawn(strings, task)"),
        ("", 'let pid = spawn(any, task)\nsend(pid, "text")'),
        ("", "for item in [(1, fn -> task() end)] do send(spawn(tasks), Tuple.second(item)) end"),
        ("", "Timer.send_after(spawn(tasks), 1, task)"),
        ("", "[task].map(fn f -> spawn(strings, f) end)"),
        ("", "let start = strings\nstart(task)"),
        ("fn ship(f) = send(spawn(tasks), f)", "task |> ship"),
        ("actor relay(f) do spawn(strings, f) end", "spawn(relay, task)"),
        ("service S do\ncall Run(f) do |n| (n, f()) end\nend", "S.run(S.start(), task)"),
        ("actor a() do spawn(strings, fn -> send(self(), 1) end) end", "task()"),
        (
            "service S do\ncall Get() do |n| (n, fn -> self() end) end\n"
            "receive do |n| m -> n + m end\nend",
            "task()",
        ),
        (
            'actor a() do\nsend(self(), "text")\n'
            "let job = Job.async(fn -> fn -> receive do n -> n + 1 end end end)\n"
            "Job.await(job).unwrap()()\nend",
            "task()",
        ),
    ],
)
def test_a_closure_cannot_use_a_mailbox_of_another_type(
    check: Check, definitions: str, body: str
) -> None:
    assert errors(check, RUNNERS + definitions, f"{NEEDS_INT}\n{body}") == ["E0063"]


def test_each_of_two_recursive_functions_passes_its_argument_on(check: Check) -> None:
    definitions = """
        fn first(n, f) = if n > 0 do second(n, f) else spawn(strings, f) end
        fn second(n, f) = first(n - 1, f)
    """
    body = f"{NEEDS_INT}\nfirst(1, task)\nsecond(1, task)"
    assert errors(check, RUNNERS + definitions, body) == ["E0063", "E0063"]


def test_many_states_that_pass_on_a_function_are_checked_in_polynomial_time(check: Check) -> None:
    states = range(30)
    definitions = "\n".join(
        f"fn s{at}(f) = if f() > 0 do s{(at + 1) % len(states)}(f) else s{max(at - 1, 0)}(f) end"
        for at in states
    )
    assert errors(check, definitions, "s0(fn -> receive do n -> n + 1 end end)") == []


@pytest.mark.parametrize(
    "rest",
    [
        'send(pid, 1)\nsend(pid, "a")',
        "send(pid, 1)\nreceive do 1.5 -> () end",
        "send(pid, 1)\ntexts()",
    ],
)
def test_conflict_with_the_pid_of_a_function_value_names_the_rule(check: Check, rest: str) -> None:
    texts = "fn texts() = receive do text -> println(text) end"
    start = f"fn start(task :: Fun() -> ()) do\nlet pid = spawn(task)\n{rest}\nend"
    (error,) = check(f"{texts}\n{start}").diagnostics
    assert "annotate its pid as `Pid`" in error.helps[0]


def test_functions_of_two_message_types_as_arguments_suggest_a_starter(check: Check) -> None:
    receivers = "fn a() = receive do 1 -> () end\nfn b() = receive do 1.5 -> () end"
    (error,) = check(f"{receivers}\nfn both(start) = (start(a), start(b))").diagnostics
    assert "`fn -> spawn(b) end`" in error.helps[0]


def test_a_closure_can_move_to_a_mailbox_that_fits(check: Check) -> None:
    definitions = """
        type Number do
          Number(Int)
        end
        actor starter(task) do
          spawn(task)
          receive do text -> println(text) end
        end
        actor numbers() do
          spawn(strings, fn -> receive do Number(n) -> println("${n}") end end)
        end
        actor printer() do
          spawn(strings, fn -> println("${self()} ${Process.alive(self())}") end)
          receive do 1 -> () end
        end
    """
    body = """
        let pid = spawn(any, task)
        send(pid, 1)
        spawn(starter, task)
        send(Job.async(fn -> receive do n -> n + 1 end end), 1)
    """
    assert errors(check, RUNNERS + definitions, f"{NEEDS_INT}\n{body}") == []


def test_a_message_to_a_job_must_fit_its_receive(check: Check) -> None:
    body = "let job = Job.async(fn -> receive do s -> String.length(s) end end)\nsend(job, 1)"
    assert errors(check, "", body) == ["E0064"]


SERVICE = """
service S do
  fn init() = 0
  receive do |n| (m, reply) -> do
    send(reply, n)
    n + m
  end end
end
fn forward(pid, message) = send(pid, message)
fn forward_all(pids, message) = List.map(pids, fn pid -> send(pid, message) end)
actor forwarder(pid, message) do send(pid, message) end
"""


@pytest.mark.parametrize(
    "sending",
    [
        "send(pid, (NUMBER, reply))",
        "Timer.send_after(pid, 1, (NUMBER, reply))",
        "Process.ask(pid, fn r -> (NUMBER, r) end) + 1",
        "pid |> Process.ask(fn r -> (NUMBER, r) end, timeout: 5)",
        "forward(pid, (NUMBER, reply))",
        "spawn(forwarder, pid, (NUMBER, reply))",
        "[pid].map(fn p -> send(p, (NUMBER, reply)) end)",
        "forward_all(Some(pid).map(fn p -> [p] end).unwrap(), (NUMBER, reply))",
    ],
)
def test_a_pid_that_is_written_with_its_service_checks_messages(check: Check, sending: str) -> None:
    program = f"{SERVICE}fn tell(pid :: Pid<S>, reply :: Pid<Int>) = {sending}"
    assert errors(check, program.replace("NUMBER", "1"), "()") == []
    assert errors(check, program.replace("NUMBER", "1.5"), "()") == ["E0014"]


READ = "fn read(pid :: Pid<S>) = Process.ask(pid, fn reply -> (1, reply) end)"


def test_generic_message_to_a_service_is_checked_at_each_use(check: Check) -> None:
    program = (
        f"{SERVICE}{READ}\nfn again(pid, n) = if n > 0 do again(pid, n - 1) else read(pid) end"
    )
    assert errors(check, program, "let _ :: Int = again(S.start(), 1)") == []
    assert errors(check, program, "let _ :: String = again(S.start(), 1)") == ["E0014"]


@pytest.mark.parametrize(
    "definition",
    [
        f"pub {READ}",
        "actor tell(pid :: Pid<S>, message) do send(pid, message) end",
        "service T do\ncast Tell(pid :: Pid<S>, m) do |n|\nsend(pid, m)\nn\nend\nend",
    ],
)
def test_exported_code_cannot_be_generic_in_a_message_to_a_service(
    check: Check, definition: str
) -> None:
    assert errors(check, SERVICE + definition, "()") == ["E0014"]


def test_values_without_state_are_generalized(check: Check) -> None:
    body = f"""
        let p :: Pid = spawn(show)
        {TWO_TYPES}
        let server = spawn(echo)
        send(server, (1, spawn(keep, [])))
        send(server, (1.5, spawn(keep, [])))
        let empty = List.new()
        let _ = (1 :: empty, 1.5 :: empty)
        let same = twice(fn x -> x end)
        let _ = (same(1), same(1.5))
        let (start, _) = (fn -> spawn(keep, []) end, 1)
        send(start(), 1)
        send(start(), 1.5)
    """
    assert errors(check, "fn twice(f) = fn x -> f(f(x)) end", body) == []


@pytest.mark.parametrize(
    ("body", "expected"),
    [
        ('if n > 0 do\nprintln("${nested(n - 1) + 1}")\nend', ["E0065"]),
        ('if n > 0 do\nlet _ = nested(n - 1)\nprintln("${n}")\nend', []),
        ("let m = receive do\nSome(m) -> m\nNone -> nested(n)\nend\nnested(n + m)", []),
    ],
)
def test_a_nested_call_of_an_actor_that_returns_has_no_result(
    check: Check, body: str, expected: list[str]
) -> None:
    actor = f"actor nested(n :: Int) do\n{body}\nend"
    assert errors(check, actor, "()") == expected


def test_pid_in_a_variant_with_other_fields_has_one_type(check: Check) -> None:
    definitions = "type Tagged<T> do\nTag(Int, T)\nend\nfn untag(Tag(_, value)) = value"
    body = "let tagged = Tag(1, spawn(keep, []))\nsend(untag(tagged), 1)\n"
    assert errors(check, definitions, body + "send(untag(tagged), 2)") == []
    assert errors(check, definitions, body + "send(untag(tagged), 1.5)") == ["E0014"]


def test_function_that_uses_a_mailbox_cannot_be_a_reply(check: Check) -> None:
    definitions = """
type Work do
  Run(Fun() -> ())
  Fetch(Pid<Work>)
end
actor giver() do
  receive do
    Fetch(reply) -> do
      let me = self()
      send(reply, Run(fn -> send(TARGET, Fetch(reply)) end))
    end
    Run(_) -> ()
  end
end
"""
    body = "Process.ask(spawn(giver), Fetch)"
    assert errors(check, definitions.replace("TARGET", "self()"), body) == ["E0063"]
    assert errors(check, definitions.replace("TARGET", "me"), body) == []
