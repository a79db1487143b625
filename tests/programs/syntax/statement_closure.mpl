# A statement that starts with `fn name` can be a closure.
fn adder(n :: Int) do
  fn x -> x + n end
end

fn chooser(first :: Bool) do
  fn answer() -> Int = 42
  fn pair() -> (Int, Int) do
    (1, 2)
  end
  if first do
    fn a, b ->
      if a < b do
        a
      else
        answer()
      end
    end
  else
    fn a :: Int, b ->
      let (one, _) = pair()
      b + one
    end
  end
end

fn identity() do
  fn x -> x end
end

fn main() do
  println("${adder(1)(1)} ${chooser(true)(2, 1)} ${chooser(false)(2, 5)} ${identity()(9)}")
end
