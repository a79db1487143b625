interface Repeat do
  fn repeat<A>(self, count :: Int, value :: A, step :: Fun(A) -> A) -> String where A: Display do
    if count == 0 do
      "${value}"
    else
      self.repeat(count - 1, step(value), step)
    end
  end
end

impl Repeat for Bool do
end

fn main() do
  println(true.repeat(1200000, 0, fn n -> n + 1 end))
  println(true.repeat(2, "a", fn text -> text <> "b" end))
end
