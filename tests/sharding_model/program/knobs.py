"""Access to the simulator for `script.test.mpl`."""

import sys


def seed() -> int:
    return sys.modules["meshrt.sim.kernel"].sim.options.seed


def set_keys_per_step(count: int) -> None:
    """Shorten the steps of a move. All machines of the run share this module."""
    from meshrt.cluster.sharding.protocol import agreement

    assert agreement.KEYS_PER_STEP
    agreement.KEYS_PER_STEP = count


def is_moving() -> bool:
    """Return whether a machine has sent a key, and lacks the confirmation."""
    machines = sys.modules["meshrt.sim.events.key_events"]._hosts.values()
    return any(host.region.sent for hosts in machines for host in hosts)


def cut_at_move(source: str, target: str) -> None:
    """Hold the data from `source` to `target` from the moment in which the next slot leaves."""
    from meshrt.cluster.sharding.protocol.region import Region

    take_slot = Region.take_slot

    def cut_and_take_slot(region, key):
        Region.take_slot = take_slot
        sys.modules["meshrt.sim.faults.actions"].cut(source, target)
        return take_slot(region, key)

    Region.take_slot = cut_and_take_slot


def trim_trace() -> None:
    """Remove the events that the model does not read, because saving them takes long."""
    trace = sys.modules["meshrt.sim.kernel"].sim.trace
    trace[:] = [each for each in trace if each.kind in ("note", "fault", "peer", "start", "exit")]


def is_ready() -> bool:
    """Return whether the running machine has taken its share of the keys, as `/readyz` does."""
    from meshrt.process.observe.health import join_status

    return join_status() is None
