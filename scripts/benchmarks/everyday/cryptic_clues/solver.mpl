# The search for hidden answers.
import Clues

let lexicon = "dope rate heart strap draw ideal earth tens ton tot rot tar oat star tea art hear"

let dictionary = Set.from_list(lexicon.words())

fn hidden_in(letters :: String, length :: Int) -> List<String> do
  (0..letters.length() - length + 1)
    |> Range.map(fn start -> letters.slice(start, start + length) end)
    |> List.filter(fn piece -> dictionary.contains(piece) end)
end

pub fn answers(clue :: Clue) -> List<String> do
  let letters = clue.words.join("")
  let initials = clue.words.map(fn word -> word.slice(0, 1) end).join("")
  let readings = [("hidden", letters), ("reversed", letters.reverse()), ("initials", initials)]
  readings.flat_map(fn ((device, text)) ->
    for answer in hidden_in(text, clue.length) when not clue.words.contains(answer) do
      "${answer.to_upper()} (${device})"
    end
  end)
end
