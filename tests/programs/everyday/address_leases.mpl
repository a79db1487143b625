# Replay a DHCP server log to find addresses that were assigned while still leased.
struct Lease do
  device :: String
  until :: Int
end

struct Network do
  leases :: Map<String, Lease>
  conflicts :: List<String>
end

fn log_line(n :: Int) -> String do
  let host = n * n / 5 % 89
  let address = "10.0.${host % 4}.${host + 10}"
  let device = "3c:22:fb:${(host + 16 + n / 150 % 3).to_base(16)}"
  let message = case n % 7 do
    0 -> "DHCPDISCOVER from ${device} via eth0"
    3 -> "DHCPRELEASE of ${address} from ${device}"
    5 -> "wrote ${n % 60} leases to disk"
    _ -> "DHCPACK on ${address} to ${device} for ${300 + n % 4 * 200} seconds"
  end
  "${n * 11} gateway dhcpd: ${message}"
end

fn grant(network :: Network, time :: Int, address :: String, lease :: Lease) -> Network do
  let conflicts = case network.leases.find(address) do
    Some(old) when old.device != lease.device and old.until > time -> network.conflicts.append(
      "${address} went to ${lease.device}, ${old.device} had ${old.until - time} s left"
    )
    _ -> network.conflicts
  end
  Network {
    leases: network.leases.put(address, lease),
    conflicts: conflicts
  }
end

fn replay(network :: Network, line :: String) -> Network do
  let (header, message) = line.split_once(": ").unwrap()
  let time = header.words().head().to_int().unwrap()
  case message.words() do
    ["DHCPACK", "on", address, "to", device, "for", seconds, _] -> grant(
      network,
      time,
      address,
      Lease {
        device: device,
        until: time + seconds.to_int().unwrap()
      }
    )
    ["DHCPRELEASE", "of", address, "from", _] -> %{network | leases: network.leases.delete(address)}
    _ -> network
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let network = log.lines().reduce(
    Network {
      leases: %{},
      conflicts: []
    },
    replay
  )
  let subnets = for {address, lease} in network.leases when lease.until > size * 11 do
    address.split(".").take(3).join(".")
  end
  let usage = for (subnet, count) in subnets.frequencies().to_list().sort() do
    "${subnet}.0/24: ${count} in use"
  end
  (network.conflicts ++ usage).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
