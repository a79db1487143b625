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

# A field that is called as a function is none of that function's callers.
struct Walk do
  steps :: List<Int>
end

fn steps(0) = []
fn steps(n) = n % 3 :: steps(n - 1)

pub fn length_of_walk(n :: Int) -> Int = Walk { steps: steps(n) }.steps.length()

# The left one is as long as it may be.
pub fn joined([]) = []
pub fn joined((first :: rest)) = first ++ joined(rest)
