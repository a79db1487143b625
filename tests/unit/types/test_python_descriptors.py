"""Generic code that converts values for Python must know their types."""

import pytest

from tests.unit.types.entity_sources import Check

PROGRAM = """
@python("repr", :here) fn shown<T>(value :: T) -> String
struct Box<T> do
  value :: T
end deriving()
impl Eq for Box do
  fn eq(self, other) = shown(self.value) == shown(other.value)
end
fn main() = println("${Set.from_list([Box { value: VALUE }]).size()}")
"""


@pytest.mark.parametrize(("value", "codes"), [("1", []), ("Some(1)", ["E0006"])])
def test_impl_that_the_runtime_calls_can_pass_only_scalars(
    check: Check, value: str, codes: list[str]
) -> None:
    assert check(PROGRAM.replace("VALUE", value)).codes == codes
