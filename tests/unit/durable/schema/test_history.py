"""The conflicts of a build with the schemas that a store has recorded."""

from meshrt.durable.schema.history import Record, conflicts, retired_fields
from meshrt.durable.schema.model import Schema
from tests.unit.durable.schema.programs import contract


def build(field: str = "", entity: str = "User", handler: str = "Visit") -> Schema:
    return contract(
        f"struct Profile do\n  visits :: Int\n  {field}\nend\n"
        f"@entity service {entity} do\n  fn init() = Profile {{ visits: 0 }}\n"
        f"  cast {handler}() do |profile| profile end\nend\n"
    )


NUMBER, TEXT = "tip :: Int = 0", 'tip :: String = ""'
FEE = "fee :: Int = 0"


def texts(records: list[Record], new: Schema) -> list[str]:
    return [conflict.difference.text for conflict in conflicts(records, new)]


def test_name_of_a_removed_field_can_be_used_again() -> None:
    number, without, text = Record(build(NUMBER)), Record(build()), build(TEXT)
    retyped = ["field Main.Profile.tip changed from Int to String"]
    assert texts([number], text) == texts([without, number], text) == retyped
    assert texts([number._replace(is_live=True), without], text) == retyped
    assert retired_fields([number], text) == set()

    assert texts([number, without], text) == texts([number, without], build("fee :: Int = 0")) == []
    key = number.schema.structs["Main.Profile"].fields["tip"].key
    assert retired_fields([number, without], text) == {("Main.Profile", key)}
    assert texts([number, without, Record(text)], number.schema) == []


def test_another_program_does_not_hide_a_rename() -> None:
    other = Record(build(entity="Admin", handler="Ban"))
    renamed = texts([Record(build(NUMBER)), other], build("fee :: Int = 0"))
    assert "field Main.Profile.tip appears to be renamed to fee" in renamed
    assert texts([Record(build()), Record(Schema())], build(entity="Member")) == [
        "entity Main.User appears to be renamed to Main.Member"
    ]


def test_refuted_rename_of_a_handler_still_endangers_its_messages() -> None:
    old, new = build(), build(handler="Enter")
    assert texts([Record(old), Record(build(handler="Wait"))], new)[1:] == [
        "handler Visit of entity Main.User was removed"
    ]


def test_record_with_the_new_name_does_not_refute_a_rename() -> None:
    old = Record(build(NUMBER))
    for new in (build(FEE), build(TEXT), build(NUMBER, entity="Member")):
        assert texts([Record(new), old], new) == texts([old], new) != []


def test_record_with_both_names_or_an_own_stored_name_refutes_a_rename() -> None:
    old, both = Record(build(NUMBER)), Record(build(f"{NUMBER}\n  {FEE}"))
    assert texts([old, both], build(FEE)) == []
    declared = Record(build(f'@stored("fee") {FEE}'))
    assert texts([old, declared], build(FEE)) == texts([old, declared], old.schema) == []
    assert texts([declared], old.schema) != []


def test_stored_name_of_a_member_needs_a_reason() -> None:
    old, tax = Record(build(NUMBER)), Record(build("tax :: Int = 0\n  flag :: Bool = true"))
    typo = build(f'@stored("pti") {FEE}')
    assert texts([old], typo) == texts([Record(typo), old], typo) != []
    both = Record(build(f"{NUMBER}\n  tax :: Int = 0"))
    for field in (f'@stored("tip2") {NUMBER}', f'@stored("tip") {FEE}'):
        assert texts([both, tax], build(field)) == []


def test_moved_field_is_a_conflict_until_it_is_copied_or_declared_new() -> None:
    def nested(inner: str = NUMBER, outer: str = "") -> Schema:
        return build(f"{outer}\n  wallet :: Wallet = Wallet {{}}\nend\nstruct Wallet do\n  {inner}")

    flat, moved = Record(build(NUMBER)), "field Main.{}.tip appears to have moved to Main.{}"
    assert texts([flat], nested()) == [moved.format("Profile", "Wallet")]
    for new in (flat.schema, nested("flag :: Bool = true", NUMBER)):
        assert texts([Record(nested())], new) == [moved.format("Wallet", "Profile")]
    for between in (nested(outer=NUMBER), nested(f'@stored("tip") {NUMBER}'), build()):
        records = [flat, Record(between)]
        assert texts(records, nested()) == texts([*records, Record(nested())], flat.schema) == []
    assert texts([flat], nested(TEXT)) == []


def test_each_field_that_may_have_been_renamed_is_a_conflict() -> None:
    assert texts([Record(build(f"{NUMBER}\n  tax :: Int = 0"))], build("fee :: Int = 0")) == [
        "field Main.Profile.tax appears to be renamed to fee",
        "field Main.Profile.tip appears to be renamed to fee",
    ]


def test_upgrade_must_not_discard_a_field_of_the_deployed_build() -> None:
    def upgrading(state: str) -> Schema:
        return contract(
            "struct Profile do\n  visits :: Int\nend\n@entity service User do\n"
            f"  fn init() = {state.replace('old', 'Profile { visits: 0 }')}\n"
            f"  fn upgrade(old :: Profile) = {state}\n  cast Visit() do |state| state end\nend\n"
        )

    number, without, new = Record(build(NUMBER)), Record(build()), upgrading("(old.visits, 0)")
    (conflict,) = conflicts([without, number], new)
    assert conflict.difference.text.endswith("tip was removed, so `upgrade` discards its values")
    assert conflict.difference.advice.startswith(f"keep `{NUMBER}` in `Profile`")
    assert texts([number, without], new) == texts([number], upgrading("[old]")) == []
    assert conflicts([number._replace(is_live=True), without], new)[0].is_certain


def test_default_is_compared_with_every_record() -> None:
    assert texts([Record(build(NUMBER)), Record(build())], build("tip :: Int = 5")) == [
        "default of field Main.Profile.tip changed from 0 to 5"
    ]


def test_absent_evidence_counts_only_while_no_member_has_the_record() -> None:
    record, new = Record(build(NUMBER)), build(TEXT)
    (conflict,) = conflicts([record], new)
    assert not conflict.is_certain
    record = record._replace(absent=frozenset(conflict.evidence))
    assert conflicts([record], new) == []
    assert conflicts([record._replace(is_live=True)], new)[0].is_certain


def test_changed_default_is_certain_only_if_a_live_member_omits_the_field() -> None:
    live, new = Record(build(NUMBER), is_live=True), build("tip :: Int = 5")
    assert not conflicts([Record(build()), live], new)[0].is_certain
    assert conflicts([Record(build(), is_live=True), live], new)[0].is_certain


def test_apparent_rename_is_certain_while_a_member_has_the_old_name() -> None:
    live = Record(build(NUMBER), is_live=True)
    for new in (build(FEE), build(NUMBER, entity="Member"), build(NUMBER, handler="Enter")):
        assert conflicts([live], new)[0].is_certain
