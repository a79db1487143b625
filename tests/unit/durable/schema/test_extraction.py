"""The schemas that generated code registers, and their JSON form."""

import json
from pathlib import Path

import pytest

from meshc.build import pipeline
from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.program import Program
from meshc.optimize.pipeline import ALL_PASSES
from meshc.tools.compat import contract_of
from meshrt.durable.schema import registry
from meshrt.durable.schema.evidence import STRUCT, Evidence, evidence_from_json, evidence_to_json
from meshrt.durable.schema.model import InvalidSchema, Schema, merge
from tests.support.builds import inputs_of
from tests.unit.durable.schema.programs import compare, contract, edited

SOURCES = {
    "money": """\
pub type Currency do
  Euro
  Other(String)
end
pub struct Price do
  cents :: Int = 0
  currency :: Currency = Euro
end
pub struct Unused do n :: Int end
""",
    "items": """\
from Money import Price
pub struct Item do
  price :: Price
  parts :: List<Item>
end
""",
    "signals": 'pub fn paid() -> Signal<Int> = Signal.of("paid")\n',
    "main": """\
from Items import Item
import Signals
@entity service Cart do
  fn init() -> List<Item> = []
end
@workflow fn wait() = Workflow.receive(Signals.paid(), 1)
fn main() = ()
""",
}


def registered(program: Program) -> dict[str, Schema]:
    return {
        name: Schema.from_json(text)
        for name, code in program.codes.items()
        for text in code.co_consts
        if isinstance(text, str) and '"format":' in text
    }


def test_modules_register_the_stored_part_of_the_contract() -> None:
    inputs = inputs_of(SOURCES)
    schemas = registered(pipeline.compile_program(inputs)[0])
    assert len(schemas) == 2
    schema = merge(schemas.values())
    assert sorted([*schema.structs, *schema.sums]) == [
        "Items.Item",
        "Money.Currency",
        "Money.Price",
    ]
    assert list(schema.signals) == ["paid"]
    modules = pipeline.analyse_program(inputs).modules
    assert contract_of(modules, only_stored=True).digest == schema.digest
    assert registered(pipeline.compile_program(inputs, frozenset(ALL_PASSES))[0]) == schemas


@pytest.mark.slow
def test_edit_of_an_indirectly_reached_module_updates_the_schema(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))

    def build(*edits: str) -> tuple[str, list[str]]:
        inputs = inputs_of(SOURCES | {"money": edited(SOURCES["money"], *edits)})
        incremental = Build(inputs, ModuleStore())
        schemas = registered(incremental.compile()[0])
        assert schemas == registered(pipeline.compile_program(inputs)[0])
        return merge(schemas.values()).digest, incremental.lowered

    original, _ = build()
    assert build("pub type", "# A comment.\npub type") == (original, ["Money"])
    for edits in [("= 0", "= 1"), ("(String)", "(Int)"), ("  Euro\n", '  @stored("E") Euro\n')]:
        assert build(*edits)[0] != original


@pytest.mark.slow
def test_exponentially_large_types_and_defaults_are_compared() -> None:
    pairs = "".join(f"  let v{n + 1} = (v{n}, v{n})\n" for n in range(40))
    structs = "".join(
        f"struct S{n + 1} do\n  a :: S{n} = S{n} {{}}\n  b :: S{n} = S{n} {{}}\nend\n"
        for n in range(40)
    )
    old = (
        f"struct S0 do n :: Int = 0 end\n{structs}"
        f"@entity service Tree do\n fn init() do\n  let v0 = S40 {{}}\n{pairs}  v40\n end\nend\n"
    )
    assert registered(pipeline.compile_program(inputs_of({"main": old + "fn main() = ()"}))[0])
    assert compare(old, edited(old, "n :: Int = 0", "n :: Int = 0\n m :: Int = 1")) == [
        "safe: field Main.S0.m was added with a default"
    ]


def test_key_is_found_through_mutually_recursive_generic_types() -> None:
    schema = contract(
        "struct Key do n :: Int end\nstruct Value do n :: Int end\n"
        "struct Even<A, B> do next :: Odd<B, A>? end\n"
        "struct Odd<A, B> do\n  next :: Even<B, A>?\n  entries :: Map<B, A>\nend\n"
        "@entity service Chain do\n  fn init() -> Even<Key, Value>? = None\nend\n"
    )
    assert schema.entities["Main.Chain"].state.accepts.keys == ("Main.Key",)


def test_registry_replaces_the_schema_of_a_module(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "SCHEMA_TEXTS", {})
    for module, name in [("a", "first"), ("b", "second"), ("a", "third")]:
        registry.define_schema(module, contract(f"@workflow fn {name}() = 0").to_json())
        assert f"Main.{name}" in registry.current_schema().workflows
    assert list(registry.current_schema().workflows) == ["Main.second", "Main.third"]
    assert registry.current_schema() is registry.current_schema()


@pytest.mark.parametrize(
    "text",
    [
        *("", "[]", "{}", '{"format":true}', '{"format":2}', "[" * 100_000),
        *(
            json.dumps({"format": 1, "structs": structs})
            for structs in ([], {"A": None}, {"A": {}}, {"A": {"wire_name": 1}})
        ),
        json.dumps({"format": 1, "sums": {"\ud800": {}}}),
    ],
    ids=lambda text: text[:60],
)
def test_malformed_schema_is_rejected(text: str) -> None:
    with pytest.raises(InvalidSchema):
        Schema.from_json(text)


def test_evidence_survives_its_json_form() -> None:
    evidence = {Evidence(STRUCT, "Main.A#x", entities=("Main.B",)), Evidence(STRUCT, "Main.C")}
    assert evidence_from_json(evidence_to_json(evidence)) == evidence
    with pytest.raises(InvalidSchema):
        evidence_from_json('[{"kind":1}]')
