struct Point do
  x :: Float
end

fn differs(a, b) = a != b

fn is_nan(x :: Float) -> Bool = x != x

fn main() do
  let nan = 0.0 / 0.0
  println("${nan != nan} ${nan != 1.0} ${1.0 != nan} ${0.0 / 0.0 != 0.0 / 0.0} ${nan == nan}")
  println("${is_nan(nan)} ${is_nan(1.0)} ${0.0 != -0.0} ${not (nan != nan)} ${not (nan == nan)}")
  println("${differs(nan, nan)} ${differs(1.0, 1.0)} ${differs("a", "b")}")
  let point = Point { x: nan }
  let list = [nan]
  println("${point != point} ${list != list} ${(nan, 1) != (nan, 1)} ${Some(nan) != Some(nan)}")
  println("${[1.0, nan].filter(fn x -> x != x end)} ${for x in [1.0, nan] when x != 1.0 do x end}")
  case nan do
    x when x != x -> println("guard")
    _ -> println("no guard")
  end
  println("${nan < nan} ${nan <= nan} ${nan >= nan}")
end
