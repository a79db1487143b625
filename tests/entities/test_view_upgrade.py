"""Rolling upgrades that add and change a view. `view_upgrade.check` has the assertions."""

from tests.entities import view_upgrade
from tests.entities.view_upgrade import Warehouse


def test_every_row_equals_the_view_of_its_state_during_upgrades(warehouse: Warehouse) -> None:
    view_upgrade.check(warehouse, 2000)
