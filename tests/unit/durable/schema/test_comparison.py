"""The differences between two schemas: their evidence, their advice, defaults and renames."""

import re

import pytest

from meshc.build.pipeline import analyse_program
from meshc.tools.compat import contract_of
from meshrt.durable.schema import evidence as kinds
from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.difference import Difference
from tests.support.builds import inputs_of
from tests.unit.durable.schema.programs import compare, contract, edited, field

SHOP = """\
struct Item do
  name :: String
  count :: Int = 1
end

struct Old do old :: Int end
struct Note do note :: Int end
struct Query do query :: Int end
struct Reply do reply :: Int end
struct Input do input :: Int end
struct Output do output :: Int end
struct Parcel do parcel :: Int end
struct Verdict do verdict :: Int end

type Status do
  Open
  Paid(net :: Int, tax :: Int)
end

struct Contents do
  items :: List<Item> = []
  first :: Item = Item { name: "tea" }
  status :: Status = Open
  coupon :: Int? = None
  limit :: Int = 60000
  tags :: Set<String> = Set.new()
end

@entity service Cart do
  fn init(_key :: String) = Contents {}
  fn upgrade(_old :: Old) = Contents {}
  call Ask(_query :: Query, _item :: Item) :: Reply? do |cart| (cart, None) end
  cast Remind(_note :: Note) do |cart| cart end
end

fn approval() -> Signal<Verdict> = Signal.of("approval")
fn counts() -> Stream<Int> = Stream.of("counts")
@step fn ship(_query :: Query) -> Parcel? = None
@workflow fn checkout(_input :: Input) -> Output? = None
@workflow fn audit() = 0
"""
CART, CHECKOUT, RUNS = ("Main.Cart",), ("Main.checkout",), ("Main.audit", "Main.checkout")


def only_change(old: str, *edits: str) -> Difference:
    (change,) = differences(contract(old), contract(edited(old, *edits)))
    assert change.advice or change.severity != "breaking"
    return change


def test_evidence_names_the_rows_that_can_contain_a_type() -> None:
    owners = {
        "Old": [(CART, ())],
        "Note": [(CART, ())],
        "Query": [],
        "Reply": [((), RUNS), (("Main.Cart",), ())],
        "Input": [((), CHECKOUT)],
        "Output": [((), RUNS), ((), CHECKOUT)],
        "Parcel": [((), RUNS)],
        "Verdict": [((), RUNS)],
    }
    changes = differences(contract(SHOP), contract(SHOP.replace(":: Int end", ":: Bool end")))
    assert {
        change.text.split(".")[1]: [(item.entities, item.workflows) for item in change.evidence]
        for change in changes
    } == owners


@pytest.mark.parametrize(
    ("edits", "kind", "name", "detail", "is_silent"),
    [
        (("_key :: String", "_key :: Int"), kinds.ENTITY, "", "", True),
        (("service Cart", "service Basket"), kinds.ENTITY, "", "", True),
        (("  fn upgrade(_old :: Old) = Contents {}\n", ""), kinds.STATE, "Main.Old", "", False),
        (("Remind", "Nudge"), kinds.MESSAGE, "remind", "(Main.Note)", False),
        (("fn checkout", "fn buy"), kinds.RUN, "", "", True),
        (("audit() = 0", "audit() = 0.0"), kinds.RUN, "", "() -> Int", False),
        (("fn ship", "fn post"), kinds.STEP, "Main.ship", "", False),
        (('"approval"', '"consent"'), kinds.SIGNAL, "approval", "Main.Verdict", False),
        (("Signal<Verdict>", "Signal<Int>"), kinds.SIGNAL, "approval", "Main.Verdict", False),
        (("Stream<Int>", "Stream<Bool>"), kinds.STREAM, "counts", "Int", False),
        (
            (*field("Contents", "id :: Int"), "Contents {}", "Contents { id: 1 }"),
            kinds.STRUCT,
            "Main.Contents",
            "",
            False,
        ),
        (("coupon ::", "voucher ::"), kinds.WITH_KEY, "Main.Contents", "coupon", True),
        (("coupon :: Int?", "coupon :: Bool?"), kinds.WITH_KEY, "Main.Contents", "coupon", True),
        (("Int? = None", "Int? = Some(0)"), kinds.WITHOUT_KEY, "Main.Contents", "coupon", True),
        (("net :: Int, tax", "tax :: Int, net"), kinds.VARIANT, "Main.Status", "Paid", True),
        (("Paid", "Settled"), kinds.VARIANT, "Main.Status", "Paid", False),
    ],
)
def test_breaking_change_describes_the_data_that_it_endangers(
    edits: tuple[str, ...], kind: str, name: str, detail: str, is_silent: bool
) -> None:
    change = only_change(SHOP, *edits)
    (item,) = change.evidence
    assert (item.kind, item.name, item.detail.partition("#")[0]) == (kind, name, detail)
    assert (change.severity, change.is_silent) == ("breaking", is_silent)


def test_result_of_a_step_with_other_parameters_is_still_compared() -> None:
    old = "struct Parcel do code :: Int end\n@step fn ship() -> Parcel? = None\n" + job("a", "b")
    change = only_change(old, "ship()", "ship(_n :: Int)", "code :: Int", "code :: Float")
    assert "Parcel" in change.text and change.evidence


def test_changed_default_also_changes_the_defaults_that_omit_the_field() -> None:
    assert compare(SHOP, edited(SHOP, "Int = 1", "Int = 2")) == [
        "breaking: default of field Main.Item.count changed from 1 to 2",
        'breaking: default of field Main.Contents.first changed inside Main.Item { name: "tea" }',
    ]
    advice = only_change(SHOP, "60000", "5").advice
    assert "`= 60000`" in advice
    assert "`meshc entities upgrade Main.Cart --all` and wait for the timers that" in advice
    advice = only_change(edited(SHOP, "tea", "tea" * 20), "tea" * 20, "tea").advice
    assert "`= FORMER_DEFAULT`" in advice


def test_advice_for_a_removed_upgrade_says_which_build_converts_the_states() -> None:
    change = only_change(SHOP, "  fn upgrade(_old :: Old) = Contents {}\n", "")
    assert change.advice == (
        "first run `meshc entities upgrade Main.Cart` on a build that has this upgrade"
    )


def test_default_is_compared_by_its_value() -> None:
    same = edited(
        SHOP,
        *("60000", "60 * 1_000", "= []", "= List.new()", "Set.new()", "Set.from_list([])"),
        *('{ name: "tea" }', '{ count: 1, name: """tea""" }'),
        *("= Open", "= Status.Open"),
    )
    assert compare(SHOP, same) == []
    implicit = edited(SHOP, "reply :: Int", "reply :: Int?")
    assert compare(implicit, edited(implicit, "Int? end", "Int? = None end")) == []
    assert only_change(implicit, "Int? end", "Int? = Some(1) end").is_silent
    assert only_change(SHOP, *field("Item", "tip :: Int = 7")).severity == "safe"


def test_changed_default_is_safe_if_the_struct_is_only_sent() -> None:
    old = edited(SHOP, "query :: Int end", "query :: Int = 0 end")
    assert only_change(old, "Int = 0 end", "Int = 1 end").severity == "safe"


def test_renames_with_stored_names_are_not_differences() -> None:
    renamed = edited(
        SHOP,
        *("Item", "Line", "struct Line", '@stored("Main.Item") struct Line'),
        *("Status", "Phase", "type Phase", '@stored("Main.Status") type Phase'),
        *("  Open", '  @stored("Open") Fresh', "= Open", "= Fresh"),
        *("name ::", '@stored("name") title ::', "name:", "title:"),
        *("coupon ::", '@stored("coupon") voucher ::'),
        *("cast Remind", '@stored("Remind") cast Nudge'),
        *("@entity service Cart", '@stored("Main.Cart") @entity service Basket'),
    )
    assert compare(SHOP, renamed) == compare(renamed, SHOP) == []


def test_renamed_type_is_reported_once_with_its_attribute() -> None:
    change = only_change(SHOP, "Item", "Line")
    assert change.text == "type Main.Item appears to be renamed to Main.Line"
    assert change.advice == (
        'write `@stored("Main.Item")` on `Line`. '
        'If it is a new type, write `@stored("Main.Line")` instead'
    )
    # An empty list has no item, but its key has changed too.
    assert any(item.detail.startswith("items#") for item in change.evidence)
    # Replay would only block the runs whose journals have the result of the step.
    assert [item.workflows for item in only_change(SHOP, "Parcel", "Box").evidence] == [RUNS]


def test_types_that_are_renamed_with_their_entity_are_all_reported() -> None:
    renamed = edited(SHOP, "Cart", "Basket", "Contents", "Goods", "Status", "Phase")
    assert compare(SHOP, renamed) == [
        "breaking: type Main.Status appears to be renamed to Main.Phase",
        "breaking: type Main.Contents appears to be renamed to Main.Goods",
        "breaking: entity Main.Cart appears to be renamed to Main.Basket",
    ]


def test_moved_definitions_are_reported_with_their_old_modules() -> None:
    sources = {"main": "import Shop\nfn main() = ()\n", "shop": SHOP}
    moved = contract_of(analyse_program(inputs_of(sources)).modules, only_stored=True)
    changes = differences(contract(SHOP), moved)
    assert all(" appears to have moved to Shop." in change.text for change in changes)
    names = re.findall(r"(?:struct|type|service|(?:@step|@workflow) fn) (\w+)", SHOP)
    assert sorted(change.advice.split('"')[1] for change in changes) == sorted(
        f"Main.{name}" for name in names
    )


def test_state_that_is_renamed_with_half_of_its_fields_suggests_the_attribute() -> None:
    old = """
struct Usage do
  used :: Int = 0
  limit :: Int = 20
end
@entity service Quota do
  fn init(_customer :: String) = Usage {}
end
"""
    change = only_change(old, "Usage", "Meter", "used", "spent")
    assert change.advice == (
        'if the type was renamed, write `@stored("Main.Usage")` on `Meter`. '
        "Otherwise keep the old type, and convert it in `fn upgrade(old :: Usage)`"
    )


def test_type_with_other_fields_is_not_a_rename() -> None:
    change = only_change(SHOP, "note :: Int", "text :: String", "Note", "Memo")
    assert change.text.endswith("changed from (Main.Note) to (Main.Memo)")


def test_own_stored_name_declares_a_definition_new_but_a_misspelled_one_does_not() -> None:
    declared = edited(SHOP, "coupon ::", '@stored("voucher") voucher ::')
    assert [line[:4] for line in compare(SHOP, declared)] == ["safe", "safe"]
    assert only_change(SHOP, "coupon ::", '@stored("cupon") voucher ::').is_suspicion
    retyped = only_change(SHOP, "coupon :: Int?", '@stored("coupon") coupon :: Bool?')
    assert (retyped.severity, retyped.evidence) == ("staged", ())


@pytest.mark.parametrize(
    ("fields", "first", "second"),
    [
        ("voucher :: Int? = None\n  bonus", "voucher", "bonus"),
        ("bonus :: Int? = None\n  coupon_id", "coupon_id", "bonus"),
    ],
)
def test_rename_prefers_a_similar_name_and_then_the_same_position(
    fields: str, first: str, second: str
) -> None:
    rename = differences(contract(SHOP), contract(edited(SHOP, "coupon ::", f"{fields} ::")))
    (advice,) = [change.advice for change in rename if change.is_suspicion]
    assert advice.startswith(f'write `@stored("coupon")` on `{first}` (or on `{second}`,')


def test_changed_required_fields_have_a_reason_and_a_route() -> None:
    advice = only_change(SHOP, "name :: String", 'name :: String = ""').advice
    assert "even if it has a value for every field" in advice
    assert advice.endswith("`fn upgrade(old :: Contents)` in Main.Cart")


def counter(name: str, *handlers: str, state: str = "0") -> str:
    casts = "".join(f"  cast {handler}() do |n| n end\n" for handler in handlers)
    return f"@entity service {name} do\n  fn init(_key :: String) = {state}\n{casts}end\n"


def job(name: str, step: str) -> str:
    return f"@step fn {step}(_id :: Int) = 0\n@workflow fn {name}(id :: Int) = {step}(id)\n"


@pytest.mark.parametrize(
    ("old", "new", "is_rename"),
    [
        (counter("Likes", "Like", "Reset"), counter("Votes", "Like", "Reset", "Undo"), True),
        (counter("Likes", "Like", "Reset"), counter("Stock", "Sell", "Reset"), False),
        (counter("Likes", "Reset"), counter("Title", "Reset", state='""'), False),
        (
            "struct A do n :: Int end\n" + counter("Likes", "Like", state="A { n: 0 }"),
            "struct B do n :: Int end\n" + counter("Stock", "Sell", state="B { n: 0 }"),
            False,
        ),
        (SHOP, edited(SHOP, "Cart", "Basket", "_key :: String", "_key :: Int"), True),
        (counter("Like", "Add"), counter("Likes", "Add").replace("String", "Int"), True),
        (counter("Likes", "Add"), counter("Stock", "Add").replace("String", "Int"), False),
        (
            job("mail", "deliver"),
            job("notify", "deliver").replace("(id ::", "(_n :: Int, id ::"),
            True,
        ),
        (
            job("mail", "deliver"),
            job("crop", "resize").replace("(id ::", "(_n :: Int, id ::"),
            False,
        ),
        (job("mail", "deliver"), job("notify", "deliver"), True),
        (job("mail", "deliver"), job("thumbnail", "resize"), False),
    ],
)
def test_only_related_entities_and_workflows_appear_renamed(
    old: str, new: str, is_rename: bool
) -> None:
    assert any(change.evidence for change in differences(contract(old), contract(new))) == is_rename


def test_entity_that_becomes_a_service_is_one_breaking_change() -> None:
    entity = "@entity service Till do\n  fn init() = 0\nend\n"
    service = edited(entity, "@entity ", "")
    assert compare(entity, service) == [
        "breaking: entity Main.Till became a service, which does not read the stored states"
    ]
    assert compare(service, entity) == ["breaking: service Main.Till became an entity"]


def test_changed_type_argument_changes_the_state() -> None:
    old = "struct Box<T> do item :: T end\n" + counter("Shelf", state="Box { item: 1 }")
    change = only_change(old, "item: 1", "item: 1.0")
    assert change.advice.endswith("`fn upgrade(old :: Box<Int>)`")
