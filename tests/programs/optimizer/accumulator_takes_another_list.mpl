# One accumulator of a `reduce` can take the list of another.
fn main() do
  let (open, closed) = [1, 2, 0, 3].reduce(([], []), fn ((open, closed), x) ->
    if x == 0 do
      ([], open)
    else
      (open.append(x), closed)
    end
  end)
  println("${open} ${closed}")
end
