"""Placement of Python calls in the node or in workers: W0012 and E0089."""

from pathlib import Path

import pytest

from meshc.build import incremental
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import InputFile, Inputs, discover
from meshc.tools.ide.workspace import Workspace

CONFIGURE = '@python("mailer.configure") pub fn configure() -> Int\n'
SEND = '@python("mailer.send") fn mail() -> Int\n'
STEP = "@step fn notify() -> Int = mail()\n"


def place(text: str, name: str = "main.mpl") -> tuple[set[str], list[Diagnostic]]:
    """Return the expressions that can run in a worker, and the warnings about the others."""
    inputs = Inputs(name, True, None, [InputFile(name, name, text.encode())], None)
    analysis = analyse_program(inputs, needs_main=False)
    calls = analysis.modules[0].python_calls
    moved = {code.text for code in calls if calls[code].key in analysis.effects.worker_calls}
    return moved, [warning for warning in analysis.warnings if warning.code == "W0012"]


@pytest.mark.parametrize(
    ("code", "reason"),
    [
        ("fn helper() = configure()\nfn main() = helper()", "`main` calls"),
        ("let ready = configure()", "`let ready` calls"),
        ("let hook = configure\nfn main() = hook()", "`main` calls"),
        ("actor boot() do\nconfigure()\nend", "`boot` calls"),
        ("actor boot() do\n1\nterminate do\nconfigure()\nend\nend", "`boot` calls"),
        ("service Box do\nfn init() = configure()\nend", "`Box` calls"),
        ("service Box do\nfn init() = 0\ncast Set() do |_n|\nconfigure()\nend\nend", "`Box` calls"),
        ("@step fn boot() do\nspawn(fn () -> configure() end)\n()\nend", "a spawned process"),
        ("@step fn boot() do\nspawn(configure)\n()\nend", "a spawned process"),
        ('@step fn boot() do\nlet _ = Node.call("b", configure)\n()\nend', "a remote call"),
        ("@step fn boot() = Node.map([1], fn _ -> configure() end)", "a remote call"),
        ('@step fn boot() = Node.call("b", fn f -> f() end, configure)', "a remote call"),
        ('@step fn boot() do\nfn f() = configure()\nNode.call("b", f)\nend', "a remote call"),
        ('@step @python("mailer.reset", :thread) fn reset()', "the option `:thread`"),
        (
            '@python("mailer.open") fn open() -> Python\n@step fn boot() do\nopen()\n()\nend',
            "its result can hold a Python object",
        ),
    ],
)
def test_package_that_the_node_calls_stays_there(code: str, reason: str) -> None:
    moved, (warning,) = place(CONFIGURE + SEND + STEP + code)
    assert "mailer.send" not in moved
    assert warning.label == "step `notify` calls this"
    assert reason in warning.labels[0].text


@pytest.mark.parametrize(
    "code",
    [
        "@step fn notify() -> List<Int> = List.map([1], fn _ -> mail() end)",
        "@step fn notify() -> Int = Job.await(Job.async(mail)).unwrap()",
        "let hooks = [mail]\n@step fn notify() -> Int = List.head(hooks)()",
        "interface Sender do\nfn post(self) -> Int\nend\n"
        "impl Sender for Int do\nfn post(self) -> Int = mail()\nend\n"
        "fn relay<T>(x :: T) -> Int where T: Sender = x.post()\n"
        "@step fn notify() -> Int = relay(1)",
    ],
)
def test_indirect_call_belongs_to_its_step(code: str) -> None:
    assert place(f"{SEND}{code}\nfn main() = notify()") == ({"mailer.send"}, [])
    moved, warnings = place(f"{CONFIGURE}{SEND}{code}\nfn main() = configure()")
    assert (moved, len(warnings)) == (set(), 1)


@pytest.mark.parametrize(
    ("old", "new", "moved"),
    [
        ('send"', 'send", :worker', {"mailer.send"}),
        ('send"', 'send", :process', {"mailer.send"}),
        ('send"', 'send", :thread', set()),
        ('configure"', 'configure", :process', {"mailer.send", "mailer.configure"}),
        ("mailer", "smtplib", {"smtplib.send"}),
        ("mailer.configure", "other.configure", {"mailer.send"}),
    ],
)
def test_exemption_has_no_warning(old: str, new: str, moved: set[str]) -> None:
    text = f"{CONFIGURE}{SEND}{STEP}fn main() = configure()"
    assert place(text.replace(old, new)) == (moved, [])


def test_expression_with_two_packages_keeps_both_in_the_node() -> None:
    steps = '@step @python("pdf.draw") fn draw()\n@step @python("mailer.send(pdf.last())") fn f()\n'
    moved, warnings = place(f"{CONFIGURE}{steps}fn main() = configure()")
    assert moved == set()
    assert [warning.message.split("`")[1] for warning in warnings] == ["mailer", "pdf"]


def test_calls_of_a_test_do_not_count() -> None:
    text = f'{CONFIGURE}{SEND}{STEP}test("mail") do\nassert_eq(configure(), mail())\nend'
    assert place(text, "mail.test.mpl") == ({"mailer.send", "mailer.configure"}, [])


@pytest.mark.slow
def test_edit_of_main_moves_the_calls_of_a_cached_module(tmp_path: Path) -> None:
    (tmp_path / "mail.mpl").write_text(CONFIGURE + SEND + STEP)
    main = tmp_path / "main.mpl"
    main.touch()
    workspace = Workspace(discover(str(tmp_path)))
    for body, expected in (("1", []), ("Mail.configure()", ["W0012"]), ("2", [])):
        main.write_text(f'import Mail\nfn main() = println("${{{body}}}")\n')
        inputs = discover(str(tmp_path))
        program, warnings = incremental.Build(inputs, ModuleStore()).compile()
        assert ("in_worker" in program.codes["mesh.mail"].co_names) == (not expected)
        workspace.change("main.mpl", str(main), main.read_text())
        in_editor = workspace.analyses()["mail.mpl"].diagnostics
        for reported in (warnings, incremental.check_program(inputs), in_editor):
            assert [warning.code for warning in reported] == expected


@pytest.mark.parametrize(
    ("signature", "problem"),
    [
        ("(x :: List<Holder>)", "its parameter `x` can hold a Python object in `Holder`"),
        ("<T>(x :: T)", "its parameter `x` can hold a value of any type"),
        ("(x :: Pid<Int>)", "its parameter `x` can hold a pid"),
        ("(x :: Fun() -> Int)", "its parameter `x` can hold a function"),
        ("() -> Iter<Int>", "its result can hold an iterator"),
        ("() -> Int!Python", "its result can hold a Python object"),
    ],
)
def test_worker_takes_only_data(signature: str, problem: str) -> None:
    text = f'type Holder do\nHeld(Python)\nend\n@python("a.f", :worker) fn f{signature}\n'
    with pytest.raises(CompilationFailed) as failure:
        place(text)
    assert [(d.code, d.label) for d in failure.value.diagnostics] == [("E0089", problem)]
    assert place(text.replace(", :worker", "") + SEND + STEP)[0] == {"mailer.send"}


@pytest.mark.parametrize("options", [":worker, :thread", ":here, :process", ":trio, :worker"])
def test_places_exclude_each_other(options: str) -> None:
    with pytest.raises(CompilationFailed) as failure:
        place(f'@python("a.f", {options}) fn f()')
    assert "cannot be used together" in failure.value.diagnostics[0].message
