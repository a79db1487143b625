# Rank marathon results by age group, and rank clubs by their three fastest runners.
struct Runner do
  name :: String
  club :: String
  sex :: String
  age :: Int
  seconds :: Int?
end

fn runners(size :: Int) -> List<Runner> do
  let names = ["Meyer", "Okafor", "Silva", "Tanaka", "Novak", "Dubois", "Larsen"]
  for n in 0..size do
    let seconds = if n % 19 == 7 do
      None
    else
      Some(8400 + n * 7919 % 900 * 10)
    end
    Runner {
      name: "${names.get(n % 7)} ${n}",
      club: "Club ${n * 13 % 41}",
      sex: ["F", "M"].get(n % 2),
      age: 20 + n * 11 % 49,
      seconds: seconds
    }
  end
end

fn two_digits(n :: Int) -> String = "${n}".pad_start(2, "0")

fn clock(None) = "DNF"
fn clock(Some(time)) = "${time / 3600}:${two_digits(time / 60 % 60)}:${two_digits(time % 60)}"

fn class_tables(ranked :: List<Runner>) -> List<String> do
  let classes = ranked.group_by(fn runner -> (runner.sex, runner.age / 10 * 10) end)
  for (sex, decade) in classes.keys().sort() do
    let lines = for (i, runner) in classes.get((sex, decade)).enumerate() do
      "${"${i + 1}".pad_start(4)} ${runner.name.pad_end(14)}${clock(runner.seconds)}"
    end
    "${sex}${decade}\n${lines.join("\n")}"
  end
end

fn club_table(ranked :: List<Runner>) -> List<String> do
  let times = ranked
    |> List.group_by(fn runner -> runner.club end)
    |> Map.map_values(fn members -> members.filter_map(fn runner -> runner.seconds end) end)
  let teams = for {club, finished} in times when finished.length() >= 3 do
    (finished.take(3).sum(), -finished.length(), club)
  end
  for (total, _, club) in teams.sort() do
    "${club} ${clock(Some(total))}"
  end
end

pub fn run(size :: Int) -> String do
  let ranked = runners(size).sort_by(fn runner ->
    case runner.seconds do
      Some(time) -> (0, time, -runner.age, runner.name)
      None -> (1, 0, -runner.age, runner.name)
    end
  end)
  (class_tables(ranked) ++ club_table(ranked)).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
