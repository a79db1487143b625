# Lists that loops update at the front, including shared lists and loops that return a part.
fn reckon([], stack) = stack
fn reckon((word :: words), stack) do
  case (word, stack) do
    ("+", b :: a :: rest) -> reckon(words, a + b :: rest)
    ("-", b :: a :: rest) -> reckon(words, a - b :: rest)
    ("swap", b :: a :: rest) -> reckon(words, a :: b :: rest)
    ("over", b :: a :: rest) -> reckon(words, a :: b :: a :: rest)
    ("drop", _ :: rest) -> reckon(words, rest)
    ("dup", _) -> reckon(words, stack.head() :: stack)
    ("clear", _) -> reckon(words, [])
    ("end", _ :: rest) -> rest
    (number, _) -> reckon(words, number.to_int().unwrap_or(0) :: stack)
  end
end

fn down(0, stack) = stack
fn down(n, (a :: b :: c :: rest)) when a % 3 == 0 = down(n - 1, a + b :: c :: rest)
fn down(n, (a :: rest)) = down(n - 1, rest.head() + a :: n :: rest)

fn runs(letters :: List<String>) -> List<(String, Int)> do
  letters.reduce([], fn runs, letter ->
    case runs do
      (same, count) :: rest when same == letter -> (same, count + 1) :: rest
      _ -> (letter, 1) :: runs
    end
  end)
end

fn main() do
  let numbers = [7, 8]
  println("${reckon("1 2 + 10 swap - over".split(" "), numbers)}")
  println("${reckon("drop drop 5 dup + clear 3 x".split(" "), numbers)}")
  println("${reckon("1 2 3 end 4".split(" "), numbers)} ${numbers}")

  let long = (1..1001).to_list()
  for rounds in [0, 1, 2, 3, 300] do
    let changed = down(rounds, long)
    println("${changed.length()} ${changed.take(4)} ${changed.last()} ${changed.sum()}")
  end
  println("${long.length()} ${long.take(2)}")

  println("${runs("aabbbab".chars())} ${runs([])}")
  println("${reckon(["5", "drop", "dup"], [])}")
end
