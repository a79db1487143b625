# Sample clues.
let prose = "Grand opera, terribly often sad: the artist's rapid rawhide album; near the old inn"

let vocabulary = prose.words()

pub fn clue_text(n :: Int) -> String do
  let words = for k in 0..5 + n % 4 do
    vocabulary.get((n * 5 + k * (1 + n % 3)) % vocabulary.length())
  end
  "${words.join(" ")} (${3 + n / 5 % 3})"
end
