# Analyze the boot logs of a server fleet to find units that start slowly or never start.
let units = "network disks clock firewall database cache queue web metrics backup".words()

struct Boots do
  starting :: Map<(String, String), Float>
  took :: Map<String, List<Float>>
end

fn entry(host :: String, millis :: Int, text :: String) -> String do
  "${host} [${(millis.to_float() / 1000.0).format(3).pad_start(9)}] ${text}"
end

fn boot_log(n :: Int) -> List<String> do
  let host = "node${n}"
  let lines = for (k, unit) in units.enumerate() do
    let begin = 900 + k * 350 + n % 40
    let finish = begin + 20 + (n * 31 + k * k * 57) % (200 + k * 130)
    let outcome = if (n + k * k) % 37 == 0 do
      "kernel: ${unit} is blocked"
    else
      "init: Started ${unit}"
    end
    [entry(host, begin, "init: Starting ${unit}"), entry(host, finish, outcome)]
  end
  lines.flatten()
end

fn follow(boots :: Boots, line :: String) -> Boots do
  let (host, rest) = line.split_once(" [").unwrap()
  let (stamp, text) = rest.split_once("] ").unwrap()
  let now = stamp.to_float().unwrap()
  case text.words() do
    ["init:", "Starting", unit] -> %{boots | starting: boots.starting.put((host, unit), now)}
    ["init:", "Started", unit] ->
      let seconds = now - boots.starting.get((host, unit))
      Boots {
        starting: boots.starting.delete((host, unit)),
        took: boots.took.update(unit, [seconds], fn times -> times.append(seconds) end)
      }
    _ -> boots
  end
end

fn describe(unit :: String, times :: List<Float>) -> String do
  let sorted = times.sort()
  let usual = sorted.get(sorted.length() / 2)
  let slow = times.count(fn seconds -> seconds > 1.5 * usual end)
  "${unit}: usually ${usual.format(3)} s, at worst ${sorted.last().format(3)} s, ${slow} slow"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).to_list().flat_map(boot_log).join("\n")
  let boots = log.lines().reduce(
    Boots {
      starting: %{},
      took: %{}
    },
    follow
  )
  let report = for {unit, times} in boots.took do
    describe(unit, times)
  end
  let stuck = for (host, unit) in boots.starting.keys() do
    "${unit} never came up on ${host}"
  end
  (report ++ stuck).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
