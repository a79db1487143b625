"""The signatures of impl methods, and the requirements of derived and written impls."""

from typing import Any

import pytest

PRELUDE = """
struct Plain do n :: Int end deriving()
struct Box<T> do value :: T end deriving(Debug)
interface Area do fn area(self) -> Int end
impl Area for Int do fn area(self) = self end
"""
STORE = "interface Store do fn put(self, key :: Int) -> Int end\nimpl Store for "
PICK = "interface Pick do fn pick(self, x :: U) -> U end\nimpl Pick for "
DISPLAY = 'impl Display for Box where T: Area do fn to_string(self) = "${self.value.area()}" end\n'
EQ = "impl Eq for Box do fn eq(self, other) = self.value.area() == other.value.area() end\n"
BAD = 'Box { value: "s" }'


@pytest.mark.parametrize(
    ("code", "text"),
    [
        ("E0008", STORE + "Int do fn put(self) = 1 end"),
        ("E0008", STORE + "Int do fn put(self, key :: String) = 1 end"),
        ("E0008", STORE + "Box do fn put(self, key) -> T = self.value end"),
        ("E0008", "impl From<Int> for Plain do fn from(self) = Plain { n: 1 } end"),
        ("E0008", "impl Mul for Plain do fn mul(self, factor :: Int) = self end"),
        ("E0008", PICK + "Int do fn pick(self, x) = x + self end"),
        ("E0008", PICK + "Box do fn pick(self, x) = self.value end"),
        ("E0070", PICK + "Int do fn pick(self, x) = x + x end"),
        ("E0070", PICK + "Int do fn pick<V>(self, x :: V) -> V where V: Area = x end"),
    ],
)
def test_a_method_must_fit_its_interface(check: Any, code: str, text: str) -> None:
    assert check(PRELUDE + text).codes == [code]


@pytest.mark.parametrize(
    ("code", "interface", "impl", "call"),
    [
        ("E0009", "fn get(self) -> Int do self.size end", "", "x.get()"),
        ("E0006", "fn get(self, y :: U) -> U do y + y end", "", "x.get(true)"),
        ("E0001", "fn get(self, y)", "fn get(self, y) = y", 'x.get("s") + 1'),
    ],
)
def test_a_generic_call_is_checked_against_the_method_that_runs(
    check: Any, code: str, interface: str, impl: str, call: str
) -> None:
    text = f"""
interface Get do {interface} end
impl Get for Plain do {impl} end
fn generic<T>(x :: T) where T: Get = {call}
fn use() = generic(Plain {{ n: 1 }})
"""
    assert check(PRELUDE + text).codes == [code]


@pytest.mark.parametrize(
    "text",
    [
        "struct A do f :: Fun() -> Int end\nfn f(a :: A) = a == a",
        "struct A do p :: Plain end\nfn f(a :: A) = a == a",
        "struct A do b :: B? end\ntype B do X(List<A>, Set<Int>) end\nfn f(a :: A) = [a].sort()",
        "struct A do p :: Python end\nfn f(a :: A) = a.compare(a)",
        DISPLAY + f'fn f() = "${{[{BAD}]}}"',
        DISPLAY + f'fn show(x) = "${{x}}"\nfn f() = show(({BAD}, 1))',
        DISPLAY + "struct A do b :: Box<String> end\nfn f(a :: A) = a.inspect()",
        f"fn f() = {BAD} == {BAD}\n" + EQ,
        EQ + f"fn f() = %{{{BAD} => 1}}",
        EQ + f"fn f() = Set.from_list([{BAD}])",
        EQ + f"fn unique(xs) = List.uniq(xs)\nfn f() = unique([{BAD}])",
    ],
)
def test_the_parts_of_a_type_must_meet_its_requirements(check: Any, text: str) -> None:
    assert check(PRELUDE + text).codes == ["E0006"]


def test_an_impl_requires_the_fields_that_its_methods_use(check: Any) -> None:
    impl = "impl Display for Box do fn to_string(self) = self.value.name end\n"
    assert check(PRELUDE + impl + f'fn f() = "${{[{BAD}]}}"').codes == ["E0009"]


def test_an_impl_can_be_used_before_its_bounds_are_inferred(check: Any) -> None:
    text = f"""{PRELUDE}
struct Outer<T> do box :: Box<T> end
impl Display for Outer do fn to_string(self) = "${{self.box}}" end
impl Display for Box do fn to_string(self) = self.value.to_string() end
fn show() = "${{Outer {{ box: Box {{ value: VALUE }} }}}}"
"""
    assert check(text.replace("VALUE", "1")).codes == []
    assert check(text.replace("VALUE", "Plain { n: 1 }")).codes == ["E0006"]


def test_an_early_generic_use_cannot_rely_on_an_inferred_field(check: Any) -> None:
    text = """
fn same(box :: Box) = box == box
impl Eq for Box do fn eq(self, other) = self.value.flag and helper() end
fn helper() = same(panic(""))
"""
    assert check(PRELUDE + text).codes == ["E0070"]


def test_derived_traits_are_checked_only_where_they_are_used(check: Any) -> None:
    text = """
struct Task do run :: Fun() -> Int end
type Nest<T> do
  Leaf(T)
  Deep(Nest<(T, T)>)
end
struct Id<T> do n :: Int end
fn f(nest :: Nest<Int>, id :: Id<Task>) = nest < nest and id == id
"""
    assert check(text).codes == []
