# Find the ten most frequent words in a document.
fn text(size :: Int) -> String do
  let words = for n in 0..size do
    "Word${n * n % 997},"
  end
  words.join(" ")
end

fn clean(text :: String) -> String = text.to_lower().replace(",", "")

pub fn run(size :: Int) -> String do
  text(size)
    |> clean
    |> String.words
    |> List.frequencies
    |> Map.to_list
    |> List.sort_by(fn ((word, count)) -> (-count, word) end)
    |> List.take(10)
    |> List.map(fn ((word, count)) -> "${word}: ${count}" end)
    |> String.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
