"""The decorator `@stored`: collisions and incremental builds."""

import pytest

from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.source import Source
from meshc.syntax import parse
from meshc.tools.ide.doc_items import documented_items
from tests.support.builds import inputs_of, verified_build

CARDS = """\
@step fn charge() = 1
pub struct Card do end
service Reader do end
@entity service Bank do end
"""
HANDLER = "do |n| n end"


@pytest.mark.parametrize(
    ("main", "message"),
    [
        ('@stored("Cards.charge") @workflow fn pay() = 1', "functions `Cards.charge`"),
        ('@stored("Main.b") @step fn a() = 1\n@step fn b() = 1', "functions `Main.b`"),
        ('@stored("Cards.Card") type Chip do A end', "types `Cards.Card`"),
        ('@stored("Main.A") struct B do end\nstruct A do end', "types `Main.A`"),
        ('@stored("Cards.Reader") service Till do end', "services `Cards.Reader`"),
        ('@stored("Cards.Bank") @entity service Vault do end', "entities `Cards.Bank`"),
        ('struct S do\n  @stored("b") a :: Int\n  b :: Int\nend', "fields `b`"),
        ('type T do\n  A\n  @stored("A") B\nend', "variants `A`"),
        (
            f'service S do\ncast TryAdd() {HANDLER}\n@stored("try_add") cast B() {HANDLER}\nend',
            "handlers `try_add`",
        ),
    ],
)
def test_stored_name_must_be_unique(main: str, message: str) -> None:
    plural, name = message.split()
    assert errors(main) == [f"two {plural} have the stored name {name}"]


def errors(main: str) -> list[str]:
    with pytest.raises(CompilationFailed) as failed:
        analyse_program(inputs_of({"main": main, "cards": CARDS}), needs_main=False)
    return [diagnostic.message for diagnostic in failed.value.diagnostics]


def test_name_option_and_name_without_a_module_are_rejected() -> None:
    assert errors('@step(name: "Main.a") fn b() = 1') == ["`@step` has no option `name:`"]
    assert errors('@stored("Option") type Maybe do A end') == [
        "Parse error: invalid stored name for a sum type"
    ]


@pytest.mark.parametrize(
    ("arguments", "message", "help_"),
    [
        ("idle: 1000", "an entity has no option `idle:`", "leaves memory by itself"),
        ('role: "game"', "an entity has no option `role:`", "every node"),
        ('unreadable: "discard"', "an entity has no option `unreadable:`", "`upgrade`"),
        ("size: 1", "an entity has no option `size:`", "only a stored name"),
        ("", "invalid stored name for an entity", "write the name as a string"),
    ],
)
def test_options_of_an_entity_are_rejected(arguments: str, message: str, help_: str) -> None:
    text = f"@entity({arguments}) service Room do\nfn init() = 0\nend"
    (problem,) = parse(Source("main.mpl", text))[1]
    assert problem.message == f"Parse error: {message}"
    assert help_ in problem.helps[0]


def test_documentation_shows_stored_names() -> None:
    main = f'@stored("Old.S")\nservice S do\n  @stored("A")\n  cast B() {HANDLER}\nend\n'
    (module,) = analyse_program(inputs_of({"main": main}), needs_main=False).modules
    (item,) = documented_items(module)
    assert item.header == '@stored("Old.S") service S\n  @stored("A") cast B()'


@pytest.mark.slow
def test_new_stored_name_recompiles_the_modules_that_mention_the_type() -> None:
    main = "import Cards\n@step fn pay(_card :: Card) = 1\nfn main() = ()\n"
    for decorator in ("", '@stored("Old.Card") ', '@stored("Older.Card") '):
        cards = f"{decorator}pub struct Card do end\n"
        assert "Main" in verified_build(inputs_of({"main": main, "cards": cards})).lowered
