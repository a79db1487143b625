# Guards on the Option of a library call, which is matched without being allocated.
fn skip(text :: String, at :: Int) -> Int do
  case text.at(at) do
    Some(c) when c.is_space() -> skip(text, at + 1)
    _ -> at
  end
end

fn noisy(n :: Int) -> Int do
  println("computed ${n}")
  n * 10
end

fn size(option :: Int?) -> String do
  case option.map(noisy) do
    Some(n) when n > 100 -> "large ${n}"
    Some(n) when n > 10 -> "medium ${n}"
    Some(_) -> "small"
    None -> "none"
  end
end

fn longer(rows :: List<List<Int>>, at :: Int) -> List<Int> do
  case rows.at(at) do
    Some(row) when row.append(0).length() > 2 -> row.append(1)
    Some(row) -> row.append(2)
    None -> []
  end
end

fn main() do
  println("${skip(" \t a", 0)} ${skip("  ", 0)} ${skip("a", 0)}")
  for option in [Some(20), Some(2), Some(1), None] do
    println(size(option))
  end
  let rows = [[7], [8, 9]]
  println("${longer(rows, 0)} ${longer(rows, 1)} ${longer(rows, 2)} ${rows}")
end
