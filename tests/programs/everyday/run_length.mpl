# Encode and decode a string with run-length encoding.
fn add(runs, letter) do
  case runs do
    (count, same) :: rest when same == letter -> (count + 1, same) :: rest
    _ -> (1, letter) :: runs
  end
end

fn packed(text :: String) -> String do
  text.chars()
    |> List.reduce([], add)
    |> List.reverse
    |> List.map(fn ((count, letter)) -> "${count}${letter}" end)
    |> String.join("")
end

fn unpacked(text :: String) -> String do
  let (result, _) = text.chars().reduce(("", ""), fn ((result, digits), letter) ->
    if letter.is_digit() do
      (result, digits <> letter)
    else
      (result <> letter.repeat(digits.to_int().unwrap_or(1)), "")
    end
  end)
  result
end

pub fn run(size :: Int) -> String do
  let pieces = for n in 0..size do
    ["a", "b", "c", "d"].get(n % 4).repeat(n * n % 13 + 1)
  end
  let text = pieces.join("")
  let short = packed(text)
  "${unpacked(short) == text} ${short}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
