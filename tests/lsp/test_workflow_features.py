"""Language server features on workflows and steps, and their entries in the documentation."""

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import InputFile, Inputs
from meshc.tools.ide.doc_items import documented_items
from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, hover_text, labels, offered, renamed

WORKFLOWS = """\
let patience = 3 * 2

## Charge the card.
@step(retries: patience, timeout: :infinity) fn charge(cents :: Int) = "paid ${cents}"

@workflow pub fn checkout(order :: String, cents :: Int) = order <> charge(cents)

"""
USES = """\
Test.stub(charge, fn _ -> "" end)
  Workflow.start("a", checkout, "b", 1) == Workflow.handle("a", checkout)"""


def program(code: str) -> str:
    return f"{WORKFLOWS}fn main() do\n  {code}\nend\n"


def at(text: str, word: str) -> str:
    """Put the cursor into the last occurrence of `word`."""
    before, _, after = text.rpartition(word)
    return f"{before}{word[0]}¦{word[1:]}{after}"


@pytest.mark.slow
def test_completion_offers_decorators_options_and_library_functions(shared: Editor) -> None:
    assert labels(shared, "@¦\n") == [
        "cluster",
        "entity",
        "index",
        "python",
        "sharded",
        "step",
        "stored",
        "workflow",
    ]
    assert labels(shared, "@workflow(¦\n") == ["cron", "zone"]
    text = "@step(rate: 1,\n  r¦, retries: 1) fn f() = 1\n"
    offered = ["concurrency", "interruptible", "per", "period", "total_concurrency", "total_rate"]
    assert labels(shared, text) == offered
    assert "patience" in labels(shared, "let patience = 1\n@step(rate: p¦) fn f() = 1\n")
    assert {"start", "await", "receive"} <= {*labels(shared, program("Workflow.¦"))}
    assert labels(shared, program("Signal.¦")) == ["of"]
    assert "retries" not in labels(shared, "fn step(n) = step(¦)\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("word", "expected"),
    [
        ("checkout", '@stored("Main.checkout") @workflow\ncheckout(order :: String, cents :: Int)'),
        ("charge", '@stored("Main.charge") @step(retries: 6, timeout: :infinity)\ncharge(cents'),
        ("retries", "further attempts after a panic"),
        ("patience", "patience :: Int"),
        ("RunStatus", "struct RunStatus do\n  state :: RunState"),
    ],
)
def test_hover_describes_workflows_and_steps(shared: Editor, word: str, expected: str) -> None:
    cursor = shared.open(at(program(USES) + "fn _f(_s :: RunStatus) = 1\n", word))
    assert expected in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


def test_python_options_have_completion_and_hover(shared: Editor) -> None:
    assert labels(shared, '@python("f(a, b)", :asyncio, :wo¦\n') == ["worker"]
    cursor = shared.open('@python("os.getpid", :pro¦cess) fn f() -> Int\n')
    assert "of its own" in hover_text(shared.request_at("Hover", "text_document_hover", cursor))


START = "Workflow.start(id: String, workflow: checkout, order: String, cents: Int) -> Run<String>"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("code", "active"),
    [
        ('Workflow.start("a", checkout, ¦)', 2),
        ('Workflow.start(String.replace("a", "b", "c"), checkout, "b", ¦', 3),
        ('"a" |> Workflow.start(checkout, "b", ¦1)', 3),
    ],
)
def test_signature_of_start_has_the_parameters_of_the_workflow(
    shared: Editor, code: str, active: int
) -> None:
    cursor = shared.open(program(code))
    result = shared.request_at("SignatureHelp", "text_document_signature_help", cursor)
    assert (result.signatures[0].label, result.active_parameter) == (START, active)


@pytest.mark.slow
def test_outline_marks_workflows_and_steps(shared: Editor) -> None:
    shared.open(program("1"))
    symbols = shared.request_document("DocumentSymbol", "text_document_document_symbol")
    assert [symbol.detail for symbol in symbols] == [None, "step", "workflow", None]


@pytest.mark.slow
def test_names_in_library_calls_and_options_refer_to_their_definitions(shared: Editor) -> None:
    for word, line in (("checkout", 5), ("charge", 3), ("patience", 0)):
        cursor = shared.open(at(program(USES), word))
        (place,) = shared.request_at("Definition", "text_document_definition", cursor)
        assert place.range.start.line == line
    assert shared.diagnostics() == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("word", "before", "after"),
    [
        ("checkout", "@workflow", '@stored("Main.checkout")\n@workflow'),
        ("charge", "@step(", '@stored("Main.charge")\n@step('),
    ],
)
def test_renaming_keeps_the_stored_name(shared: Editor, word: str, before: str, after: str) -> None:
    text = program(USES)
    once = renamed(shared, at(text, word), "first")
    assert once == text.replace(word, "first").replace(before, after)
    assert renamed(shared, at(once, "first"), "second") == once.replace("first", "second")
    assert renamed(shared, at(once, "first"), word) == text


@pytest.mark.slow
def test_quick_fix_turns_a_function_with_an_effect_into_a_step(shared: Editor) -> None:
    text = (
        "## A die.\npub fn roll() = Random.int(1..7)\n\nfn twice() = roll() + roll()\n\n"
        "@workflow fn game() = tw¦ice()\n\nfn main() = ()\n"
    )
    assert [title for title in offered(shared, text) if "@step" in title] == [
        "Add `@step` to `twice`",
        "Add `@step` to `roll`",
    ]
    assert "## A die.\n@step pub fn roll()" in apply_action(shared, text, "Add `@step` to `roll`")


@pytest.mark.slow
def test_quick_fix_adds_pub_after_a_decorator(editor: Editor) -> None:
    editor.open("@step(rate: 1)\nfn charge() = 1\n", "cards.mpl")
    text = "from Cards import cha¦rge\n\nfn main() = charge()\n"
    assert "Add `pub` to `charge` in `Cards`" in offered(editor, text)


def test_documentation_marks_workflows_and_steps() -> None:
    inputs = Inputs("main.mpl", True, None, [InputFile("main.mpl", "main.mpl", WORKFLOWS.encode())])
    (module,) = analyse_program(inputs, needs_main=False).modules
    assert [item.header.partition("\nfn ")[0] for item in documented_items(module)] == [
        '@stored("Main.charge") @step(retries: 6, timeout: :infinity)',
        '@stored("Main.checkout") @workflow',
    ]
