# Apply a Caesar cipher and reverse the words of each line.
fn shifted(code :: Int, by :: Int) -> Int do
  if code >= 97 and code <= 122 do
    Int.modulo(code - 97 + by, 26) + 97
  else
    code
  end
end

fn caesar(text :: String, by :: Int) -> String do
  text.codes().map(fn code -> shifted(code, by) end)
    |> String.from_codes
end

fn reversed(line :: String) -> String = line.split(" ").reverse().join(" ")

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    "line ${n} says what the line before it said"
  end
  let secret = lines.map(reversed).join("\n")
    |> caesar(3)
  let plain = caesar(secret, -3).lines().map(reversed)
  "${plain == lines} ${secret}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
