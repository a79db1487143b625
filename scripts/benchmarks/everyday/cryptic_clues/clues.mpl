# Clues and their parser.
pub struct Clue do
  words :: List<String>
  length :: Int
end

pub fn read_clue(text :: String) -> Clue do
  let (wording, count) = text.split_once(" (").unwrap()
  Clue {
    words: Regex.replace(~r/[^a-z ]/, wording.to_lower(), "").words(),
    length: count.remove_suffix(")").to_int().unwrap()
  }
end
