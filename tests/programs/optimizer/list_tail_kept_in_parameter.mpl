# A loop can keep the tail of its list in a second parameter.
fn after_last_zero(numbers :: List<Int>, found :: List<Int>) -> List<Int> do
  case numbers do
    x :: rest -> if x == 0 do
      after_last_zero(rest, rest)
    else
      after_last_zero(rest, found)
    end
    [] -> found
  end
end

fn main() do
  let found = after_last_zero([1, 0, 2, 3], [])
  println("${found} ${found.length()} ${found.is_empty()}")
end
