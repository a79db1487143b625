pub fn doubled([]) = []
pub fn doubled((x :: rest)) = x * 2.0 :: doubled(rest)

pub fn inserted(n :: Int, sorted :: List<Int>) -> List<Int> do
  case sorted do
    first :: rest when first < n -> first :: inserted(n, rest)
    _ -> n :: sorted
  end
end

pub fn pairs([]) = []
pub fn pairs((first :: rest)) = rest.map(fn other -> (first, other) end) ++ pairs(rest)

# The left one is as long as it may be.
pub fn joined([]) = []
pub fn joined((first :: rest)) = first ++ joined(rest)
