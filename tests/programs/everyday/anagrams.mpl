# Group words into anagrams.
fn word(n :: Int) -> String do
  let letters = ["a", "e", "n", "r", "s", "t"]
  [n, n / 6, n / 36, n / 216].map(fn i -> letters.get(i % 6) end).join("")
end

fn sorted_letters(word :: String) -> String = word.chars().sort().join("")

pub fn run(size :: Int) -> String do
  let words = for n in 0..size do
    word(n * 7919 % 10007)
  end
  words
    |> List.uniq
    |> List.group_by(sorted_letters)
    |> Map.values
    |> List.filter(fn words -> words.length() > 1 end)
    |> List.map(fn words -> words.sort().join(" ") end)
    |> List.sort
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
