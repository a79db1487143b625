# Build a Markov chain from the word pairs in a document, and generate new text from it.
type Model = Map<(String, String), Map<String, Int>>

fn corpus(size :: Int) -> String do
  let words = "The ship sails at dawn, and the crew sings of home. A gull follows it far".words()
  (0..size).map(fn n -> words.get((n * n / 7 + n / 5) % 16) end).join(" ")
end

fn normal(word :: String) -> String = word.to_lower().remove_suffix(",").remove_suffix(".")

fn learn(words :: List<String>) -> Model do
  words.windows(3).reduce(%{}, fn model, window ->
    let [first, second, next] = window
    let followers = model.get_or((first, second), %{})
    model.put((first, second), followers.update(next, 1, fn count -> count + 1 end))
  end)
end

fn babble(model :: Model, (first, second) :: (String, String), left :: Int, said :: List<String>) do
  case model.find((first, second)) do
    Some(followers) when left > 0 ->
      let ranked = followers.to_list().sort_by(fn ((word, count)) -> (-count, word) end)
      let (next, _) = ranked.get(left % ranked.length())
      babble(model, (second, next), left - 1, said.append(next))
    _ -> said
  end
end

pub fn run(size :: Int) -> String do
  let words = corpus(size).words().map(normal)
  let model = learn(words)
  let said = babble(model, (words.get(0), words.get(1)), size / 5, [])
  "${model.size()} pairs: ${said.join(" ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
