"""Replay a DHCP server log to find addresses that were assigned while still leased."""

import sys
from collections import Counter
from dataclasses import dataclass, field


@dataclass
class Lease:
    device: str
    until: int


@dataclass
class Network:
    leases: dict[str, Lease] = field(default_factory=dict)
    conflicts: list[str] = field(default_factory=list)

    def grant(self, time: int, address: str, lease: Lease) -> None:
        old = self.leases.get(address)
        if old and old.device != lease.device and old.until > time:
            self.conflicts.append(
                f"{address} went to {lease.device}, {old.device} had {old.until - time} s left"
            )
        self.leases[address] = lease

    def replay(self, line: str) -> None:
        header, message = line.split(": ", 1)
        time = int(header.split()[0])
        match message.split():
            case ["DHCPACK", "on", address, "to", device, "for", seconds, _]:
                self.grant(time, address, Lease(device, time + int(seconds)))
            case ["DHCPRELEASE", "of", address, "from", _]:
                self.leases.pop(address, None)


def log_line(n: int) -> str:
    host = n * n // 5 % 89
    address = f"10.0.{host % 4}.{host + 10}"
    device = f"3c:22:fb:{host + 16 + n // 150 % 3:x}"
    match n % 7:
        case 0:
            message = f"DHCPDISCOVER from {device} via eth0"
        case 3:
            message = f"DHCPRELEASE of {address} from {device}"
        case 5:
            message = f"wrote {n % 60} leases to disk"
        case _:
            message = f"DHCPACK on {address} to {device} for {300 + n % 4 * 200} seconds"
    return f"{n * 11} gateway dhcpd: {message}"


def run(size: int) -> str:
    log = "\n".join(log_line(n) for n in range(size))
    network = Network()
    for line in log.splitlines():
        network.replay(line)
    subnets = Counter(
        address.rsplit(".", 1)[0]
        for address, lease in network.leases.items()
        if lease.until > size * 11
    )
    usage = [f"{subnet}.0/24: {count} in use" for subnet, count in sorted(subnets.items())]
    return "\n".join(network.conflicts + usage)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
