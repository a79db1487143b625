"""Reports of failed assertions in `meshc test`."""

from __future__ import annotations

from pathlib import Path

from tests.unit.cli.commands import output_of


def test_assert_eq_shows_a_diff_of_nested_fields(tmp_path: Path) -> None:
    text = """
struct Address do
  city :: String
  lines :: List<String>
end
struct Person do
  name :: String
  age :: Int
  address :: Address
end
fn person(city) = Person {
  name: "Ada",
  age: 36,
  address: Address { city: city, lines: ["Street 1"] }
}
test("moves") do
  assert_eq(person("London"), person("Paris"))
  assert_eq(Ok(person("London")), Err("nobody"))
end
"""
    assert output_of(tmp_path, text).startswith(
        """x.test.mpl
  ✗ moves
    x.test.mpl:17: assert_eq failed: - left, + right
        Person {
          name: "Ada"
          age: 36
          address: Address {
      -     city: "London"
      +     city: "Paris"
            lines: [Street 1]
          }
        }
    x.test.mpl:18: assert_eq failed
      left:  Ok(Person { name: Ada, age: 36, address: Address { city: London, lines: [Street 1] } })
      right: Err(nobody)
"""
    )
