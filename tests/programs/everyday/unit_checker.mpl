# Check the physical units of formulas. For example, metres cannot be added to seconds.
type Formula do
  Quantity(String)
  Plus(Formula, Formula)
  Times(Formula, Formula)
  Over(Formula, Formula)
end

struct Powers do
  metres :: Int
  seconds :: Int
end

fn powers(metres :: Int, seconds :: Int) = Powers {
  metres: metres,
  seconds: seconds
}

fn show(unit :: Powers) -> String = "m^${unit.metres} s^${unit.seconds}"

fn formula(seed :: Int, depth :: Int) -> Formula do
  if depth == 0 do
    return Quantity(["length", "time", "speed", "area", "gravity"].get(seed % 5))
  end
  let left = formula((seed * 31 + 7) % 1009, depth - 1)
  let right = formula((seed * 17 + 3) % 1009, depth - 1)
  case seed % 23 do
    0 -> Plus(left, right)
    1 | 2 | 3 -> Plus(left, Over(Times(left, right), right))
    n when n % 2 == 0 -> Times(left, right)
    _ -> Over(left, right)
  end
end

fn check(formula :: Formula, known :: Map<String, Powers>) -> Powers ! String do
  case formula do
    Quantity(name) -> known.find(name).ok_or("unknown: ${name}")
    Plus(left, right) ->
      let (a, b) = (check(left, known)?, check(right, known)?)
      if a == b do
        Ok(a)
      else
        Err("cannot add ${show(a)} and ${show(b)}")
      end
    Times(left, right) ->
      let (a, b) = (check(left, known)?, check(right, known)?)
      Ok(powers(a.metres + b.metres, a.seconds + b.seconds))
    Over(left, right) ->
      let (a, b) = (check(left, known)?, check(right, known)?)
      Ok(powers(a.metres - b.metres, a.seconds - b.seconds))
  end
end

pub fn run(size :: Int) -> String do
  let known = %{
    "length" => powers(1, 0),
    "time" => powers(0, 1),
    "speed" => powers(1, -1),
    "area" => powers(2, 0),
    "gravity" => powers(1, -2)
  }
  let verdicts = for n in 0..size do
    case check(formula(n, 4), known) do
      Ok(unit) -> show(unit)
      Err(reason) -> reason
    end
  end
  verdicts.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
