"""A call with two mistakes, which mypy finds with the stubs."""

from shop import Item, total

total(Item("tea", "4"))
