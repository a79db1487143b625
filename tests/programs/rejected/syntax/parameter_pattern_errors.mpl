fn union(x :: Int | Float) = x

fn number(x :: 5) = x

actor worker(first :: [second]) do
  ()
end

fn main() = ()
