# Simulate server autoscaling minute by minute, and compare policies by cost and delay.
let requests_per_server = 100

let minutes_to_boot = 4

struct Policy do
  name :: String
  target_percent :: Int
  cooldown :: Int
end

struct Fleet do
  running :: Int
  booting :: List<Int>
  last_change :: Int
  backlog :: Int
  paid_minutes :: Int
  late_minutes :: Int
end

let policies = [
  Policy {
    name: "thrifty",
    target_percent: 95,
    cooldown: 2
  },
  Policy {
    name: "careful",
    target_percent: 55,
    cooldown: 30
  }
]

fn load(minute :: Int) -> Int do
  let daily = 2 * (720 - Math.abs(minute % 1440 - 720))
  let burst = if minute % 170 < 12 do
    600
  else
    0
  end
  200 + daily + burst + minute * minute % 89
end

fn serve(fleet :: Fleet, minute :: Int, requests :: Int) -> Fleet do
  let (ready, booting) = fleet.booting.partition(fn due -> due <= minute end)
  let running = fleet.running + ready.length()
  let backlog = Math.max(0, fleet.backlog + requests - running * requests_per_server)
  %{fleet |
    running: running,
    booting: booting,
    backlog: backlog,
    paid_minutes: fleet.paid_minutes + running + booting.length(),
    late_minutes: fleet.late_minutes + if backlog > 0 do
      1
    else
      0
    end
  }
end

fn scale(fleet :: Fleet, policy :: Policy, minute :: Int, requests :: Int) -> Fleet do
  let wanted = 1 + requests * 100 / (requests_per_server * policy.target_percent)
  let missing = wanted - fleet.running - fleet.booting.length()
  if missing > 0 do
    %{fleet |
      booting: fleet.booting ++ List.repeat(minute + minutes_to_boot, missing),
      last_change: minute
    }
  else if wanted < fleet.running
      and fleet.backlog == 0
      and minute - fleet.last_change >= policy.cooldown do
    %{fleet | running: fleet.running - 1, last_change: minute}
  else
    fleet
  end
end

fn simulate(policy :: Policy, loads :: List<Int>) -> String do
  let start = Fleet {
    running: 3,
    booting: [],
    last_change: 0,
    backlog: 0,
    paid_minutes: 0,
    late_minutes: 0
  }
  let fleet = loads.enumerate().reduce(start, fn (fleet, (minute, requests)) ->
    fleet
      |> serve(minute, requests)
      |> scale(policy, minute, requests)
  end)
  "${policy.name}: ${fleet.paid_minutes / 60} server hours, ${fleet.late_minutes} minutes with a backlog"
end

pub fn run(size :: Int) -> String do
  let loads = (0..size).map(load)
  policies.map(fn policy -> simulate(policy, loads) end).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
