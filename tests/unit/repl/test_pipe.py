"""`meshc repl` with piped input: no prompts, values on stdout and errors on stderr."""

import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking
from tests.support.project_files import write_files


def repl(text: str, directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return forking.run(
        [sys.executable, "-m", "meshc", "repl", *arguments],
        input=text,
        cwd=directory,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.slow
def test_values_are_printed_with_their_types(tmp_path: Path) -> None:
    inputs = {
        "6 * 7": "42 :: Int",
        "1.0": "1.0 :: Float",
        '"a" <> "b"': '"ab" :: String',
        "[1, 2]": "[1, 2] :: List<Int>",
        "(1, true)": "(1, true) :: (Int, Bool)",
        "Some(3)": "Some(3) :: Option<Int>",
        "(:ok, 1)": "(:ok, 1) :: (Atom, Int)",
        '["a\\n"]': '["a\\n"] :: List<String>',
        "fn x -> x + 1 end": "<fn/1> :: (Int) -> Int",
        "fn Some(n) -> n | None -> 0 end": "<fn/1> :: (Option<Int>) -> Int",
        "fn n :: _ when n > 0 -> n | _ -> 0 end": "<fn/1> :: (List<Int>) -> Int",
        "case Some(1) do Some(n); None end": "Some(1) :: Option<Int>",
        "(fn ok -> (ok or return false) end)(false)": "false :: Bool",
        'println("hi")': "hi",
        "let n = 5": "Defined: n :: Int",
        "n": "5 :: Int",
        "it + n": "10 :: Int",
        "fn twice(x) do x * 2 end": "Defined: twice :: (Int) -> Int",
        "fn id(x) do x end": "Defined: id :: (A) -> A",
        "struct P do x :: Int end": "Defined: P",
        "P { x: twice(n) }": "P { x: 10 } :: P",
        'let (a, b) = (n, "b")': "Defined: a :: Int\nDefined: b :: String",
        "let n = a + 1": "Defined: n :: Int",
        "(n, a, b)": '(6, 5, "b") :: (Int, Int, String)',
        ":type twice(n)": "twice(n) :: Int",
    }
    done = repl("\n".join(inputs), tmp_path)
    assert done.stdout.splitlines() == "\n".join(inputs.values()).splitlines()
    assert (done.stderr, done.returncode) == ("", 0)


@pytest.mark.slow
def test_session_continues_after_errors_and_panics(tmp_path: Path) -> None:
    text = (
        "1 / 0\n\nnope\nexit(3)\nfn f(x) do\n  let y = 10 / x\n\n  y\n"
        "end\nf(0)\n1 + )\n:what\nf(5)\n"
    )
    done = repl(text, tmp_path)
    assert done.stdout == "Defined: f :: (Int) -> Int\n2 :: Int\n"
    assert done.returncode == 1
    for message in (
        "Mesh panic at <repl>:1: division by zero",
        "[E0004] Error: undefined variable: nope\n   ╭─[ <repl>:",
        "Error: exit(3)",
        "Mesh panic at <repl>:2: division by zero",
        "unmatched `)`",
        "Error: Unknown command: :what\nType :help for the commands.",
    ):
        assert message in done.stderr
    assert "Traceback" not in done.stderr


@pytest.mark.slow
def test_commands_reject_unusable_arguments(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("VISUAL", 'vi "')
    assert repl(":type # x\n:edit\n:load absent\n", tmp_path).stderr.splitlines() == [
        "Error: :type takes an expression",
        'Error: vi ": No closing quotation',
        "Error: Failed to read 'absent': No such file or directory",
    ]


def use_editor(monkeypatch: pytest.MonkeyPatch, script: str) -> None:
    """Make `:edit` run a shell script, in which `$0` is the file."""
    monkeypatch.setenv("VISUAL", shlex.join(["sh", "-c", script]))


@pytest.mark.slow
def test_edit_runs_the_edited_input_and_makes_it_the_last_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Like many editors, this one replaces the file. It also adds a byte order mark and a CRLF.
    use_editor(
        monkeypatch, r"""printf '\357\273\277%s * 2\r\n' "$(cat "$0")" > new; mv new "$0" """
    )
    done = repl("3\n:edit\n:edit\n", tmp_path)
    assert done.stdout == "3 :: Int\n3 * 2\n6 :: Int\n3 * 2 * 2\n12 :: Int\n"
    assert (done.stderr, done.returncode) == ("", 0)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("script", "error"),
    [
        ('echo > "$0"', ""),
        ('rm "$0"', r"Error: Failed to read '.*': No such file or directory\n"),
        (r"""printf '\377' > "$0" """, r"Error: '.*' is not valid UTF-8 \(line 1, byte 0\); .*\n"),
    ],
    ids=["empty", "deleted", "invalid UTF-8"],
)
def test_edit_runs_nothing_if_the_file_is_empty_or_unreadable(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, script: str, error: str
) -> None:
    use_editor(monkeypatch, script)
    done = repl("3\n:edit\nit + 1\n", tmp_path)
    assert done.stdout == "3 :: Int\n4 :: Int\n"
    assert re.fullmatch(error, done.stderr)


@pytest.mark.slow
def test_actors_and_messages_persist_between_inputs(tmp_path: Path) -> None:
    text = """\
type Question do
  Ask(Pid, Int)
end
actor doubler() do
  receive do
    Ask(from, n) ->
      send(from, n * 2)
      doubler()
  end
end
let pid = spawn(doubler)
send(pid, Ask(self(), 21))
receive do
  n -> n
end
send(self(), "a")
send(self(), "b")
:inbox
:flush
:inbox
:links 1
service Counter do
  fn init(n :: Int) -> Int do n end
  call Next() :: Int do |n| (n + 1, n) end
end
let c = Counter.start(4)
Counter.next(c)
Counter.next(c)
fn apply(f, x) = f(x)
apply(fn x -> x + 1 end, 1)
apply(fn x -> receive do y -> x + y after 1 -> 0 end end, 1)
"""
    done = repl(text, tmp_path)
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "Defined: Question",
        "Defined: doubler :: () -> Pid<Question>",
        "Defined: pid :: Pid<Question>",
        "42 :: ?",
        '"a"',
        '"b"',
        "Dropped 2 messages.",
        "No messages.",
        "No links.",
        "Defined: Counter",
        "Defined: c :: Pid<Counter>",
        "4 :: Int",
        "5 :: Int",
        "Defined: apply :: ((A) -> B, A) -> B",
        "2 :: Int",
        "0 :: Int",
    ]


@pytest.mark.slow
def test_crash_of_a_linked_actor_aborts_only_the_current_input(tmp_path: Path) -> None:
    text = """\
let bad = spawn_link(fn () do receive do n -> println("${1 / n}") end end)
if true do
  send(bad, 0)
  Timer.sleep(3_600_000)
end
2
"""
    done = repl(text, tmp_path)
    assert done.stdout.endswith("2 :: Int\n")
    assert "division by zero" in done.stderr and "Error: the linked process <0." in done.stderr


@pytest.mark.slow
def test_project_modules_and_loaded_files_are_available(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = println(1)\n")
    (tmp_path / "pricing").mkdir()
    module = tmp_path / "pricing" / "tax.mpl"
    module.write_text("pub fn gross(net :: Int) -> Int = net * 119 / 100\n")
    (tmp_path / "more.txt").write_text(
        "## Twice.\nfn twice(x) = x * 2\nlet base = 3\nfn more() = base + 1\n"
    )
    text = (
        "Tax.gross(100)\nfrom Pricing.Tax import gross\ngross(200)\n"
        ":load more.txt\ntwice(more())\n:doc twice\n:reload\n"
    )
    done = repl(text, tmp_path)
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "119 :: Int",
        "Defined: gross",
        "238 :: Int",
        "Loaded 'more.txt'",
        "8 :: Int",
        "twice :: (Int) -> Int",
        "  Twice.",
        "Nothing has changed.",
    ]
    assert repl("twice(2)\n", tmp_path, "more.txt").stdout == "Loaded 'more.txt'\n4 :: Int\n"


@pytest.mark.slow
def test_continuation_lines_join_the_previous_input(tmp_path: Path) -> None:
    text = """\
let total = [1, 2]
  |> List.map(fn x -> x * 2 end)

  # and all of them
  |> List.sum()
total
fn factorial(0) = 1
fn factorial(n) = n * factorial(n - 1)
factorial(5)
IO.read_line()
a line of the program
"""
    done = repl(text, tmp_path)
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "Defined: total :: Int",
        "6 :: Int",
        "Defined: factorial :: (Int) -> Int",
        "120 :: Int",
        'Ok("a line of the program") :: Result<String, String>',
    ]


@pytest.mark.slow
def test_redefining_a_function_prints_a_note(tmp_path: Path) -> None:
    text = "fn f(0) = 1\n1\nfn f(n) = n\nfn g(0) = 1; fn g(n) = n\n"
    assert repl(text, tmp_path).stdout.splitlines() == [
        "Defined: f :: (Int) -> Int",
        "1 :: Int",
        "Defined: f :: (A) -> A",
        "  replaces the earlier `f`; to define several clauses, separate them with `;` in one "
        "input",
        "Defined: g :: (Int) -> Int",
    ]


@pytest.mark.slow
def test_doc_command_shows_doc_comments(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = println(1)\n")
    (tmp_path / "tax.mpl").write_text(
        "##! Taxes.\n\n## With tax.\npub fn gross(0) = 0\n"
        "pub fn gross(net) = net * 119 / 100\n\nfn own() = 1\n"
    )
    (tmp_path / "more.txt").write_text("## Small ones.\nfn size(0) = 0\nfn size(_) = 1\n")
    text = (
        ":doc Tax.gross\n:doc gross\n:doc Tax\nfrom Tax import gross\n"
        ":doc gross\n:load more.txt\n:doc size\n"
    )
    done = repl(text, tmp_path)
    page = ["fn gross(net :: Int) -> Int", "  With tax."]
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        *page,
        *page,
        "module Tax",
        "  Taxes.",
        *(f"  {line}" for line in page),
        "Defined: gross",
        *page,
        "Loaded 'more.txt'",
        "size :: (Int) -> Int",
        "  Small ones.",
    ]


@pytest.mark.slow
def test_command_without_its_argument_prints_usage(tmp_path: Path) -> None:
    names = ("type", "time", "doc", "load", "save", "links", "kill", "trace")
    done = repl("".join(f":{name}\n" for name in names), tmp_path)
    assert (done.stdout, done.returncode) == ("", 1)
    usages = [line.rpartition(" ")[0] for line in done.stderr.splitlines()]
    assert usages == [f"Error: usage: :{name}" for name in names]


@pytest.mark.slow
def test_trace_command_toggles_tracing_of_messages_and_exits(tmp_path: Path) -> None:
    text = """\
let pid = spawn(fn () do receive do n -> receive do m -> println("${n + m}") end end end)
service Counter do
  fn init() = 0
  call Next(by :: Int) :: Int do |n| (n + by, n) end
end
let counter = Counter.start()
:trace 2
:trace <0.3>
send(pid, 1)
Counter.next(counter, 5)
:trace 3
Counter.next(counter, 5)
send(pid, 2)
"""
    done = repl(text, tmp_path)
    assert done.stderr == ""
    assert done.stdout.splitlines()[3:] == [
        "<0.2> is traced.",
        "<0.3> is traced.",
        "<0.2> received 1",
        "<0.3> received Counter.next(5)",
        "0 :: Int",
        "<0.3> is no longer traced.",
        "5 :: Int",
        "<0.2> received 2",
        "3",
        "<0.2> exited: normal",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("text", ["", "\n\n", "# nothing\n"])
def test_empty_input_is_not_an_error(text: str, tmp_path: Path) -> None:
    done = repl(text, tmp_path)
    assert (done.stdout, done.stderr, done.returncode) == ("", "", 0)


@pytest.mark.slow
def test_missing_path_is_an_error(tmp_path: Path) -> None:
    done = repl("", tmp_path, "nowhere")
    assert (done.stderr, done.returncode) == ("error: 'nowhere' does not exist\n", 1)


@pytest.mark.slow
def test_module_errors_are_reported_only_on_use_or_reload(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = println(1)\n")
    (tmp_path / "good.mpl").write_text("pub fn one() = 1\n")
    (tmp_path / "bad.mpl").write_text("pub fn two() -> Int = nope\n")
    done = repl("Good.one() + 1\nalso\n", tmp_path)
    assert done.stdout == "2 :: Int\n"
    assert "also" in done.stderr and "nope" not in done.stderr
    assert "nope" in repl("Bad.two()\n", tmp_path).stderr
    assert "nope" in repl(":reload\n", tmp_path).stderr


@pytest.mark.slow
def test_saved_session_can_be_replayed(tmp_path: Path) -> None:
    text = "fn f(0) = 1\n\nfn f(n) = n + 1\nlet n = 2\nlet n = f(n)\nn + 1\n"
    first = repl(f"{text}:save all.txt\n", tmp_path).stdout.splitlines()
    assert first[-2:] == ["4 :: Int", "Saved 5 inputs to 'all.txt'"]
    again = repl((tmp_path / "all.txt").read_text(), tmp_path)
    assert again.stdout.splitlines() == first[:-1]


@pytest.mark.slow
def test_the_project_is_not_run_until_an_input_needs_it(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("")
    (tmp_path / "loud.mpl").write_text(
        'let announced = println("project ran")\n'
        "interface Twice do\n  fn twice(self) -> Int\nend\n"
        "impl Twice for Int do\n  fn twice(self) -> Int = self * 2\nend\n"
    )
    done = repl("let n = 1 + 1\nnope\nn\nn.twice()\nn\n", tmp_path)
    assert done.stdout == "Defined: n :: Int\n2 :: Int\nproject ran\n4 :: Int\n2 :: Int\n"


@pytest.mark.slow
def test_reload_uses_new_code_and_counts_processes_on_old_code(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = println(1)\n")
    module = tmp_path / "tax.mpl"
    text = (
        "pub fn gross(n) = n * 2\n\nactor waiting() do\n  receive do\n"
        "    _ -> waiting()\n  end\nend\n"
    )
    module.write_text(text)
    command = [sys.executable, "-m", "meshc", "repl"]
    with forking.Popen(
        command, cwd=tmp_path, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as session:
        assert session.stdin is not None and session.stdout is not None

        def ask(line: str) -> str:
            assert session.stdin is not None and session.stdout is not None
            session.stdin.write(f"{line}\n")
            session.stdin.flush()
            return session.stdout.readline()

        assert ask("from Tax import gross, waiting") == "Defined: gross\n"
        assert session.stdout.readline() == "Defined: waiting\n"
        assert ask("let p = spawn(waiting)").startswith("Defined: p")
        assert ask("gross(4)") == "8 :: Int\n"
        module.write_text(text.replace("* 2", "* 3"))
        assert ask(":reload") == "Reloaded 1 module.\n"
        assert session.stdout.readline() == "Processes still running old code: 1\n"
        assert ask("gross(4)") == "12 :: Int\n"
        session.stdin.close()
        assert session.wait(30) == 0


@pytest.mark.slow
def test_earlier_functions_find_keys_after_eq_and_hash_are_implemented(tmp_path: Path) -> None:
    inputs = [
        "struct P do x :: Int end deriving(Debug)",
        "type Side do\nLeft\nRight\nend",
        "fn has(m :: Map<P, Int>, p :: P) = Map.has_key(m, p)",
        "fn sees(s :: Set<Side>) = Set.contains(s, Left)",
        "let sides = Set.from_list([Left])",
        "impl Eq for P do fn eq(self, other) = self.x == other.x end",
        "impl Hash for P do fn hash(self) = self.x end",
        "impl Hash for Side do fn hash(self) = 1 end",
        "(has(%{P { x: 1 } => 5}, P { x: 1 }), sees(sides), sees(Set.new().add(Left)))",
    ]
    done = repl("\n".join(inputs) + "\n", tmp_path)
    assert done.stderr == ""
    assert done.stdout.endswith("(true, true, true) :: (Bool, Bool, Bool)\n")


@pytest.mark.slow
def test_entities_of_the_project_work_but_new_ones_are_rejected(tmp_path: Path) -> None:
    entity = "@entity service Total do\n  call Next() :: Int do |n| (n + 1, n + 1) end\nend\n"
    (tmp_path / "main.mpl").write_text('fn main() = println("")\n')
    (tmp_path / "sums.mpl").write_text(entity)
    done = repl(f"from Sums import Total\nTotal.next()\n{entity}Total.next()\n", tmp_path, ".")
    assert done.stdout.splitlines()[-2:] == ["1 :: Int", "2 :: Int"]
    assert "an entity cannot be defined in the REPL" in done.stderr


@pytest.mark.slow
def test_session_can_use_a_single_instance_and_the_options_of_requests(tmp_path: Path) -> None:
    members = "call Next() :: Int do |n| (n + 1, n) end\ncast Reset() do |_n| 0 end"
    calls = 'Till.next()\nTill.next(id: "x")\nTill.reset(after: 3600000)\nTill.next(id: "x")\n'
    done = repl(f"@sharded service Till do\n{members}\nend\n{calls}", tmp_path)
    assert (done.stdout.count("1 :: Int"), done.stderr) == (2, "")


@pytest.mark.slow
def test_local_session_can_define_a_sharded_service(tmp_path: Path) -> None:
    members = "fn init(key :: Int) = key\ncall Next() :: Int do |n| (n + 1, n) end"
    members += "\n  fn upgrade(old :: String) = old.length()\n  fn resume(n) = n"
    done = repl(f"@sharded service Till do\n{members}\nend\nTill.next(4)\nTill.next(4)\n", tmp_path)
    assert (done.stdout.splitlines()[-2:], done.stderr) == (["4 :: Int", "5 :: Int"], "")


@pytest.mark.slow
def test_keys_restart_with_the_new_definition_of_their_service(tmp_path: Path) -> None:
    text = "".join(
        f"@sharded service Till do\nfn init(key :: Int) = {state}\n"
        f"call Get() :: {type_} do |n| (n, n) end\nend\nTill.get(4)\n"
        for state, type_ in (("key", "Int"), ('"new"', "String"))
    )
    done = repl(text, tmp_path)
    assert (done.stdout.splitlines()[-1], done.stderr) == ('"new" :: String', "")


@pytest.mark.slow
def test_input_whose_type_is_undetermined_asks_for_an_annotation(tmp_path: Path) -> None:
    done = repl('Group.of("a")\nJson.decode("1")\n', tmp_path)
    assert done.stdout == ""
    assert "the type of a name or group is unknown" in done.stderr
    assert "cannot decode JSON: the target type is unknown" in done.stderr


@pytest.mark.slow
def test_reload_replaces_the_handlers_of_an_active_entity(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    old = """\
struct Total do n :: Int end
@entity service Counter do
  fn init() = Total { n: 0 }
  call Add() :: Int do |t| (%{t | n: t.n + 1}, t.n + 1) end
end
"""
    (tmp_path / "counters.mpl").write_text(old)
    new = old.replace("+ 1", "+ t.step").replace("n :: Int", "\nn :: Int\nstep :: Int = 10\n")
    (tmp_path / "new.txt").write_text(new)
    text = (
        "from Counters import Counter\nCounter.add()\n"
        'File.write("counters.mpl", File.read("new.txt").unwrap())\n:reload\nCounter.add()\n'
    )
    done = repl(text, tmp_path)
    assert (done.stdout.splitlines()[-1], done.stderr) == ("11 :: Int", "")


@pytest.mark.slow
def test_imports_decide_between_modules_with_the_same_last_name(tmp_path: Path) -> None:
    files = {f"{name}/user.mpl": f'pub fn name() = "{name}"' for name in ("api", "db")}
    write_files(tmp_path, {"main.mpl": "", **files})
    done = repl(
        "import Db.User as Db\nimport Api.User\nDb.name() <> User.name()\n:doc Db.name", tmp_path
    )
    assert (done.stdout.splitlines()[-2:], done.stderr) == (
        ['"dbapi" :: String', "fn name() -> String"],
        "",
    )


@pytest.mark.slow
def test_stored_generic_function_calls_a_later_impl_that_suspends(tmp_path: Path) -> None:
    inputs = [
        "interface Show do fn show(self) -> String end",
        'impl Show for Int do fn show(self) = "int" end',
        "let shown = fn x -> x.show() end",
        'impl Show for String do fn show(self) do\nTimer.sleep(1)\n"string"\nend end',
        'shown(1) <> shown("a")',
    ]
    done = repl("\n".join(inputs) + "\n", tmp_path)
    assert (done.stderr, done.stdout.splitlines()[-1]) == ("", '"intstring" :: String')


def test_stored_generic_function_does_not_guess_an_encoding(tmp_path: Path) -> None:
    done = repl("let text = fn x -> Json.encode(x) end\ntext(json { a: 1 })\n", tmp_path)
    assert "cannot encode a Json as JSON" in done.stderr


@pytest.mark.slow
def test_module_blocks_can_be_imported_and_redefined(tmp_path: Path) -> None:
    inputs = [
        "module Tax do\n  pub fn rate() = 19\nend",
        "module Shop.Cart do\n  import Tax\n  pub fn total(n :: Int) = n + Tax.rate()\nend",
        "module Tax do\n  pub fn rate() = 7\nend",
        "from Tax import rate",
        "(rate(), Tax.rate(), Cart.total(1))",
    ]
    done = repl("\n".join(inputs) + "\n", tmp_path)
    assert (done.stdout.splitlines()[-1], done.stderr) == ("(7, 7, 20) :: (Int, Int, Int)", "")


@pytest.mark.slow
def test_public_module_blocks_of_the_project_are_available(tmp_path: Path) -> None:
    rate = "pub module Tax do\n  import Base\n  pub fn rate() = Base.rate()\nend\n"
    base = "module Base do\n  pub fn rate() = 19\nend\n"
    write_files(tmp_path, {"main.mpl": f"{rate}{base}fn main() = ()\n"})
    done = repl("Tax.rate()\nimport Base\n", tmp_path)
    assert done.stdout == "19 :: Int\n" and "E0103" in done.stderr
