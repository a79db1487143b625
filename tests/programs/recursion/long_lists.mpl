# Non-tail-recursive functions that destructure a long list down to its last element.
fn sum(xs :: List<Int>) -> Int do
  case xs do
    [] -> 0
    x :: rest -> x + sum(rest)
  end
end

fn pairs(xs :: List<Int>) -> Int do
  case xs do
    a :: b :: rest -> a * b + pairs(rest)
    [a] -> a
    [] -> 0
  end
end

fn main() do
  let xs = for i in 0..100001 do
    i % 10
  end
  println("${sum(xs)} ${pairs(xs)}")
end
