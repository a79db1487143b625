"""The intersection of a large set with a much smaller one."""

from hypothesis import given
from hypothesis import strategies as st

from meshrt.values import Set
from meshrt.values.collections.unboxed import keys_in
from meshrt.values.decimal import decimal_of


class Counted(dict[int, None]):
    """A dict that counts the lookups in it."""

    lookups = 0

    def __contains__(self, key: object) -> bool:
        self.lookups += 1
        return super().__contains__(key)


@given(st.permutations(range(40)), st.lists(st.integers(-9, 49), max_size=7))
def test_result_has_the_order_of_the_first_set(large: list[int], small: list[int]) -> None:
    common = Set.of_list(large).intersection(Set.of_list(small))
    assert common.keys() == [item for item in large if item in small]


def test_result_has_the_element_of_the_first_set() -> None:
    large = Set.of_list([decimal_of(f"{number}.0") for number in range(40)])
    common = large.intersection(Set.of_list([decimal_of("7.00")]))
    assert [number.text() for number in common] == ["7.0"]


def test_large_set_is_scanned_only_as_far_as_the_order_requires() -> None:
    for keys, lookups in ([-1, -2], 0), ([-1, 999], 0), ([9, 2], 10):
        small = Counted.fromkeys(keys)
        keys_in(dict.fromkeys(range(1000)), small)
        assert vars(small).get("lookups", 0) == lookups
