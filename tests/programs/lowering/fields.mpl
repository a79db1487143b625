# Fields are read at their point of use, even though the parameter that holds them changes.
type Chain do
  Nil
  Link(Int, Chain)
end

type Pair do
  Pair(Int, Int)
end

fn chain(n :: Int) -> Chain do
  if n == 0 do
    Nil
  else
    Link(n, chain(n - 1))
  end
end

fn total(c :: Chain, sum :: Int, last :: Int) -> Int do
  case c do
    Nil -> sum * 100 + last
    Link(n, rest) -> total(rest, sum + n, n)
  end
end

fn later(c :: Chain, fs) do
  case c do
    Nil -> List.map(fs, fn f -> f() end)
    Link(n, rest) -> later(rest, fs ++ [fn -> n * 2 end])
  end
end

fn written(c :: Chain, text :: String) -> String do
  case c do
    Nil -> text
    Link(n, rest) when n > 2 -> written(rest, "${text}${n}, ")
    Link(_, Link(n, rest)) -> written(rest, "${text}(${n}) ")
    Link(n, Nil) -> written(Nil, "${text}last ${n}")
  end
end

fn turned(p :: Pair, q :: Pair, n :: Int) -> String do
  case (p, q) do
    (Pair(a, b), Pair(c, d)) -> if n == 0 do
      "${a} ${b} ${c} ${d}"
    else
      turned(Pair(b, c), Pair(d, a), n - 1)
    end
  end
end

fn fibonacci(n :: Int) -> Int do
  let Pair(a, _) = List.reduce(Range.to_list(0..n), Pair(0, 1), fn p, _ ->
    case p do
      Pair(a, b) -> Pair(b, a + b)
    end
  end)
  a
end

fn main() do
  println("${total(chain(5), 0, 0)} ${later(chain(4), [])}")
  println(written(chain(6), "") <> "; " <> written(chain(1), ""))
  println("${turned(Pair(1, 2), Pair(3, 4), 3)} ${fibonacci(10)}")
end
