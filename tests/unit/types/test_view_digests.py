"""The digest of a view changes with everything that affects its rows, and with little else."""

import re
from pathlib import Path
from types import CodeType

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import analyse_program
from tests.support.builds import inputs_of

SOURCES = {
    "rates": "let percent = 19\npub fn taxed(cents :: Int) = cents * (100 + percent) / 100\n",
    "prices": """\
import Rates
pub struct Tag do
  text :: String = "new"
end
pub struct Size do
  width :: Int
end
impl Display for Size do
  fn to_string(self) -> String = "${self.width} cm"
end
pub fn gross(cents :: Int) -> Int = Rates.taxed(cents)
pub fn unrelated() -> Int = 1
""",
    "main": """\
from Prices import gross, Size, Tag
type Status do
  Open
  Done
end
struct Old do
  amount :: Int
end
struct Order do
  cents :: Int = 0
  fee :: Int = 2
  note :: String = ""
  status :: Status = Open
  tag :: Tag = Tag {}
end
struct Summary do
  total :: Int
  label :: String
  rank :: Int = 5
end deriving(Row)
fn fee_of(any) = any.fee
@entity service Shop do
  fn init(_id :: String) = Order {}
  fn upgrade(old :: Old) = Order { cents: old.amount, note: "old" }
  cast Add(n :: Int) do |order| %{order | cents: order.cents + n} end
  @index(total)
  fn view(order) -> Summary? do
    let sum = gross(order.cents)
    let extra = fee_of(order)
    let label = "${inspect(order.tag)} ${[Size { width: 1 }]}"
    if order.status == Done do None else Some(Summary { total: sum - extra, label }) end
  end
end
fn main() = ()
""",
}
DIGEST = "762c86b74dc6236d01a996a58df1ba98"

CHANGES = [
    ("= 19", "= 20"),
    ("(100 + percent)", "(100 - percent)"),
    ("sum - extra", "extra - sum"),
    ("== Done", "== Open"),
    ("gross(order.cents)", "gross(order.fee)"),
    ("cents :: Int = 0", "cents :: Int = 1"),
    ("fee :: Int = 2", "fee :: Int = 3"),
    ("rank :: Int = 5", "rank :: Int = 6"),
    ("rank", "place"),
    (" cm", " mm"),
    ('text :: String = "new"', '@stored("text") word :: String = "new"'),
    ("@index(total)", "@index(total, label)"),
    ("_id :: String", "_id :: Int"),
]
NEUTRAL = [
    ("    let extra", "\n    # A comment.\n    let   extra"),
    ("let sum =", "let sum :: Int ="),
    ("unrelated() -> Int = 1", "unrelated() -> Int = 2"),
    ("order.cents + n", "order.cents - n"),
    ("old.amount,", "old.amount * 100,"),
    ("  fn upgrade", "  # fn upgrade"),
    ("extra", "surcharge"),
    ("taxed", "with_tax"),
    ("percent", "rate"),
    ("  Done\n", "  Done\n  Lost\n"),
    ("Done", "Closed", "  Closed\n", '  @stored("Done") Closed\n'),
    ("Order", "Sale", "struct Sale", '@stored("Main.Order") struct Sale'),
    ("status", "phase", "  phase ::", '  @stored("status") phase ::'),
]


def edited(*edits: str) -> dict[str, str]:
    sources = SOURCES
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert any(old in text for text in sources.values()), old
        sources = {name: text.replace(old, new) for name, text in sources.items()}
    return sources


def digest(sources: dict[str, str]) -> str:
    (service,) = analyse_program(inputs_of(sources)).modules[-1].services
    assert service.entity is not None and service.entity.view is not None
    return service.entity.view.digest


def test_digest_is_the_same_in_every_process_and_release() -> None:
    """A new value makes all programs fill their views again, so it needs a changelog entry."""
    assert digest(SOURCES) == DIGEST


@pytest.mark.parametrize("edits", CHANGES, ids=lambda edits: edits[1])
def test_digest_changes_with_the_rows(edits: tuple[str, ...]) -> None:
    assert digest(edited(*edits)) != DIGEST


@pytest.mark.parametrize("edits", NEUTRAL, ids=lambda edits: edits[1])
def test_digest_ignores_other_edits(edits: tuple[str, ...]) -> None:
    assert digest(edited(*edits)) == DIGEST


def test_digest_ignores_a_field_that_no_function_uses() -> None:
    assert digest(edited("  fee ::", "  coupon :: Int = 0\n  fee ::")) == DIGEST


def test_digest_covers_the_field_names_of_a_struct_in_a_json_literal() -> None:
    in_json = ("inspect(order.tag)", "json { tag: order.tag }")
    in_json += ('"new"\nend', '"new"\nend deriving(Json)')
    renamed = edited(*in_json, "text ::", '@stored("text") word ::')
    assert digest(renamed) != digest(edited(*in_json))


def test_digest_changes_if_a_column_shows_another_stored_field() -> None:
    source = """\
struct Order do
  note :: String = ""
end deriving(Row)
@entity service Shop do
  fn init(_id :: String) = Order {}
  cast Note(note :: String) do |_order| Order { note } end
  fn view(order) = order
end
fn main() = ()
"""
    replaced = source.replace("  note ::", '  @stored("remark") note ::')
    assert digest({"main": source}) != digest({"main": replaced})


def test_digests_cover_a_field_of_a_built_in_struct_in_a_generic_helper() -> None:
    source = """\
struct Line do
  text :: String
end deriving(Row)
fn pick(status) = status.error
@entity service Shop do
  fn init(_id :: String) = RunStatus { state: Queued, operation: "a", error: "b", attempts: 0 }
  cast Keep() do |status| status end
  fn view(status) = Line { text: pick(status) }
end
fn main() = ()
"""
    before, after = {"main": source}, {"main": source.replace(".error", ".operation")}
    assert digest(before) != digest(after) and changed_columns(before, after) == "text"


def changed_columns(before: dict[str, str], after: dict[str, str]) -> str:
    """Return the columns of the first program that the second lacks or computes differently."""
    digests = []
    for sources in before, after:
        module = analyse_program(inputs_of(sources)).modules[-1]
        entity = module.services[0].entity
        assert not module.errors and entity is not None and entity.view is not None
        digests.append(entity.view.column_digests)
    return " ".join(name for name, text in digests[0].items() if digests[1].get(name) != text)


ALL = "total label rank"
AFFECTED = [*["total"] * 3, ALL, *["total"] * 3, "rank", "rank", "label", "label", "", ALL]
ADDED = ("  total ::", "  more :: Int\n  total ::", "{ total:", "{ more, total:", "    let sum")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("edits", "columns"),
    [
        *zip(CHANGES, AFFECTED, strict=True),
        *[pytest.param(edits, "", marks=pytest.mark.slow) for edits in NEUTRAL],
        (("Summary", "Overview"), ""),
        (("total: sum - extra, label", "label, total: sum - extra"), ""),
        (("  total :: Int\n  label :: String", "  label :: String\n  total :: Int"), ""),
        (
            (*ADDED, "let more = gross(order.tip)\nlet sum", "  fee ::", "tip :: Int = 0\nfee ::"),
            "",
        ),
        ((*ADDED, "let more = String.to_int(order.note)?\nlet sum"), ALL),
    ],
)
def test_column_digest_changes_only_with_its_values(edits: tuple[str, ...], columns: str) -> None:
    assert changed_columns(SOURCES, edited(*edits)) == columns


@pytest.mark.parametrize(
    "body",
    [
        "Pair { a: Pair { a: n, b: 111 }.b, b: 0 }",
        "Pair { a: b_of(Pair { a: n, b: 111 }), b: 0 }",
        "Pair { a: String.length(inspect(Pair { a: n, b: 111 })), b: 0 }",
        "let Pair { b } = Pair { a: n, b: 111 }\nPair { a: b, b: 0 }",
        "Pair { a: Map.size(%{Pair { a: n, b: 111 } => 1, Pair { a: n, b: n } => 2}), b: 0 }",
        "let i = Iter.from([n])\nPair { b: Iter.count(Iter.take(i, 111)), a: Iter.count(i) }",
        "let b = if n > 111 do return Pair { a: 0, b: 0 } else 1 end\nPair { a: n, b }",
        "let k = 111\nlet f = fn(x :: Int) -> x + k end\nPair { a: n |> f(), b: 0 }",
        "let k = 111\nfn f(x :: Int) = x + k\nPair { a: f(n), b: 0 }",
    ],
)
def test_column_digest_covers_indirect_influences(body: str) -> None:
    source = f"""\
struct Pair do
  a :: Int
  b :: Int
end deriving(Row, Debug, Eq, Hash)
fn b_of(any) = any.b
@entity service Shop do
  fn init(_id :: String) = 0
  fn view(n) -> Pair do
    {body}
  end
end
fn main() = ()
"""
    assert "a" in changed_columns({"main": source}, {"main": source.replace("111", "0")})


@pytest.mark.slow
def test_incremental_build_has_the_current_digest(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def compiled_digest(sources: dict[str, str]) -> str:
        program, _ = Build(inputs_of(sources), ModuleStore()).compile()
        code: CodeType = program.codes["mesh.main"]
        (text,) = re.findall(r"'([0-9a-f]{32})'", repr(code.co_consts))
        return str(text)

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    assert compiled_digest(SOURCES) == DIGEST
    for edit in (("= 19", "= 20"), ("Rates.taxed(cents)", "Rates.taxed(1)"), (" cm", " mm")):
        assert compiled_digest(edited(*edit)) == digest(edited(*edit)) != DIGEST
    assert compiled_digest(edited("let percent", "# A comment.\nlet percent")) == DIGEST


def test_methods_that_the_library_has_gained_keep_the_digest() -> None:
    helpers = """\
fn first(items) = items.get(0)
fn sum(a, b) = a.add(b)
fn is_less(a, b) = a.compare(b) == Less
pub fn gross(cents :: Int) -> Int do
  let next = Iter.from([cents]).next().unwrap_or(0)
  if is_less(next, 0) do 0 else sum(first([next]), 1) end
end
"""
    sources = edited("pub fn gross(cents :: Int) -> Int = Rates.taxed(cents)\n", helpers)
    assert digest(sources) == "68f7ba6a837726555ecee93a258a28af"


def test_lookups_in_generic_functions_keep_the_digest() -> None:
    """The digest is that of 0.6.0, in which these functions used the zero of their values."""
    helpers = """\
fn look(table, key) = Map.get(table, key)
fn at(items, key) = items[key]
pub fn gross(cents :: Int) -> Int do
  if look(%{1 => true}, 1) do look(%{1 => cents}, 1) else at(%{2 => 0}, 2) end
end
"""
    sources = edited("pub fn gross(cents :: Int) -> Int = Rates.taxed(cents)\n", helpers)
    assert digest(sources) == "47f8aef9b99dbccf6f288c582682dd33"
