# Split a long trail into daily stages between huts, each close to a target duration.
let longest_day = 600

struct Hut do
  name :: String
  minutes :: Int
  comfort :: Int
end

struct Plan do
  penalty :: Int
  previous :: Int
end

# Each hut stores the walking time in minutes from the start, by Naismith's rule.
fn make_trail(size :: Int) -> List<Hut> do
  let start = Hut {
    name: "Trailhead",
    minutes: 0,
    comfort: 0
  }
  (1..size + 1).to_list().reduce([start], fn (huts, n) ->
    let (metres, climb) = (1500 + n * 733 % 3500, n * n * 31 % 420)
    let minutes = huts.last().minutes + metres * 12 / 1000 + climb / 10
    huts.append(Hut {
      name: "Hut ${n}",
      minutes: minutes,
      comfort: n * 7 % 5
    })
  end)
end

fn day_penalty(start :: Hut, stop :: Hut, wanted :: Int) -> Int do
  let off = stop.minutes - start.minutes - wanted
  off * off + 400 * (4 - stop.comfort)
end

fn best_plans(huts :: List<Hut>, wanted :: Int) -> List<Plan> do
  huts.enumerate().tail().reduce(
    [
      Plan {
        penalty: 0,
        previous: 0
      }
    ],
    fn (plans, (i, hut)) ->
      let options = for j in (0..i).step(-1) do
        if hut.minutes - huts.get(j).minutes > longest_day do
          break
        end
        Plan {
          penalty: plans.get(j).penalty + day_penalty(huts.get(j), hut, wanted),
          previous: j
        }
      end
      plans.append(options.min_by(fn plan -> plan.penalty end).unwrap())
    end
  )
end

fn nights(_, 0, later) = later
fn nights(plans :: List<Plan>, i, later) = nights(plans, plans.get(i).previous, i :: later)

pub fn run(size :: Int) -> String do
  let huts = make_trail(size)
  let lines = for hours in [4, 6, 8] do
    let plans = best_plans(huts, hours * 60)
    let names = nights(plans, size, []).map(fn i -> huts.get(i).name end)
    "${hours} hours a day: ${names.length()} days, penalty ${plans.last().penalty}: ${names.join(", ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
