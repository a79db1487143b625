# Parse swim workouts such as "3x(100 free @95, 2x50 kick)", and total the distance and time.
type Part do
  Swim(metres :: Int, stroke :: String, seconds :: Int)
  Repeat(times :: Int, parts :: List<Part>)
end

let strokes = ["free", "back", "breast", "fly", "kick"]

fn shorthand(n :: Int, depth :: Int) -> String do
  let swim = "${50 * (1 + n % 4)} ${strokes.get(n % 5)}"
  case n % 7 do
    0 | 2 | 5 when depth > 0 -> "${2 + n % 2}x(${shorthand(n / 2 + 1, depth - 1)}, ${shorthand(n * 3 + 2, depth - 1)})"
    1 | 4 -> "${2 + n % 5}x${swim} @${55 * (1 + n % 4)}"
    _ when n % 97 == 0 -> "easy ${swim}"
    _ -> swim
  end
end

fn number(token :: String) -> Int ! String = token.to_int().ok_or("'${token}' is no number")

fn part(tokens :: List<String>) -> (Part, List<String>) ! String do
  case tokens do
    times :: "x" :: "(" :: rest -> case parts(rest)? do
      (inner, ")" :: left) -> Ok((Repeat(number(times)?, inner), left))
      _ -> Err("a bracket is left open")
    end
    times :: "x" :: rest ->
      let (inner, left) = part(rest)?
      Ok((Repeat(number(times)?, [inner]), left))
    metres :: stroke :: "@" :: seconds :: rest -> Ok(
      (Swim(number(metres)?, stroke, number(seconds)?), rest)
    )
    metres :: stroke :: rest ->
      let length = number(metres)?
      Ok((Swim(length, stroke, length * 6 / 5), rest))
    _ -> Err("the line ends too soon")
  end
end

fn parts(tokens :: List<String>) -> (List<Part>, List<String>) ! String do
  case part(tokens)? do
    (first, "," :: rest) ->
      let (others, left) = parts(rest)?
      Ok((first :: others, left))
    (only, rest) -> Ok(([only], rest))
  end
end

fn session(text :: String) -> Part ! String do
  case parts(Regex.find_all(~r/\d+|[a-z]+|\S/, text))? do
    (all, []) -> Ok(Repeat(1, all))
    (_, extra :: _) -> Err("'${extra}' is too much")
  end
end

fn metres(Swim(length, _, _)) = length
fn metres(Repeat(times, inner)) = times * inner.map(metres).sum()

fn seconds(Swim(_, _, allowed)) = allowed
fn seconds(Repeat(times, inner)) = times * inner.map(seconds).sum()

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    case session((0..4).map(fn k -> shorthand(n * 11 + k * 3, 3) end).join(", ")) do
      Ok(whole) -> "session ${n}: ${metres(whole)} m in ${seconds(whole) / 60} minutes"
      Err(reason) -> "session ${n}: ${reason}"
    end
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
