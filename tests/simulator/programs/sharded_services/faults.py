"""A fault that `Sim` cannot aim at."""

import sys


def cut_at_move(source: str, target: str) -> None:
    """Hold the data from `source` to `target` from the moment in which the next slot leaves."""
    from meshrt.cluster.sharding.protocol.region import Region

    take_slot = Region.take_slot

    def cut_and_take_slot(region, key):
        Region.take_slot = take_slot
        sys.modules["meshrt.sim.faults.actions"].cut(source, target)
        return take_slot(region, key)

    Region.take_slot = cut_and_take_slot
