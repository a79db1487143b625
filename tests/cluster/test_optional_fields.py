"""Two builds exchange structs although only one of them has some optional fields."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

NEW = (Path(__file__).parent / "programs" / "optional_fields.mpl").read_text()
OLD = re.sub(r"(?s)struct Badge.*?end\n|(?m:^[^\n]*  # new\n)", "", NEW)


def test_reply_with_added_optional_fields_works_in_both_directions(
    program: Callable[..., Program],
) -> None:
    old, new = program("old", OLD, "old"), program("new", NEW, "new")
    old_name, new_name = old.first_line(), new.first_line()
    old.write(new_name)
    assert old.line() == "Profile { name: Ada }"
    new.write(old_name)
    assert new.line() == "Profile { name: Ada, language: en, badge: None }"
