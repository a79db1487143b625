# Comparisons of Options that call a user-defined `eq` are not reordered.
struct P do
  n :: Int
end deriving(Debug)

impl Eq for P do
  fn eq(self, other) do
    println("eq")
    self.n == other.n
  end
end

fn rest() do
  println("rest")
  [true]
end

fn go(a :: Option<P>, b :: Option<P>) do
  let l = (a == b) :: rest()
  println("--")
  let _d = Option.unwrap_or(List.at(l, 0), a == b)
  println("--")
  let _r = [a, a]
    |> List.filter(fn x -> x == b end)
    |> List.map(fn _ -> rest() end)
end

fn main() do
  go(Some(P { n: 1 }), Some(P { n: 1 }))
end
