"""Reports of failed assertions in `meshc test`."""

from pathlib import Path

import pytest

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
            lines: ["Street 1"]
          }
        }
    x.test.mpl:18: assert_eq failed
      left:  Ok(Person { name: "Ada", age: 36, address: Address { city: "London", lines: \
["Street 1"] } })
      right: Err("nobody")
"""
    )


@pytest.mark.slow
def test_failure_messages_tell_different_values_apart(tmp_path: Path) -> None:
    text = """
struct Secret do
  code :: Int
end deriving(Eq)
impl Debug for Secret do
  fn inspect(self) -> String = "hidden"
end
test("texts") do
  assert_eq(String.to_bytes("abc"), String.to_bytes("xyz"))
  assert_eq(["a, b"], ["a", "b"])
  assert_eq(Secret { code: 1 }, Secret { code: 2 })
  assert_ne(Some("1"), Some("1"))
  Test.property(fn -> assert(Test.any_of([["a, b"]]) == []) end)
  send(self(), "1")
  assert_receive 1, 0
end
"""
    lines = {line.strip() for line in output_of(tmp_path, text).splitlines()}
    assert lines >= {
        *("left:  Bytes(616263)", "right: Bytes(78797a)", 'left:  ["a, b"]', 'right: ["a", "b"]'),
        *("left:  Secret { code: 1 }", 'both sides equal: Some("1")', 'with ["a, b"]'),
        'in the mailbox: "1"',
    }


def test_assert_eq_reports_values_whose_impls_need_their_types(tmp_path: Path) -> None:
    text = """
struct Cell<T> do
  value :: T
end deriving()
impl Eq for Cell where T: Default do
  fn eq(self, other) = self.value == T.default()
end
impl Debug for Cell where T: Default do
  fn inspect(self) = "${self.value == T.default()}"
end
test("differs") do
  assert_eq([Cell { value: 1 }], [Cell { value: 2 }])
end
"""
    expected = "left:  [Cell { value: 1 }]\n      right: [Cell { value: 2 }]\n"
    assert expected in output_of(tmp_path, text)
