# The callback of Option.map or Result.map runs exactly once, even if its result is unused.

fn noted(value) do
  println("noted ${value}")
  value
end

fn checked(option :: Int?) -> String? do
  Option.map(option, noted)?
  Some("checked")
end

fn main() do
  println("${Option.map(Some(1), noted).is_some()} ${Some(2).map(noted).is_none()}")
  println("${Result.map(Ok(3), noted).is_ok()} ${Result.map_err(Err(4), noted).is_err()}")
  println("${Map.find(%{"a" => 5}, "a").map(noted).is_some()}")
  println("${Some(6).map(noted).map(fn _ -> "other" end)}")
  case Option.map(Some(7), noted) do
    Some(_) -> println("some")
    None -> println("none")
  end
  case Result.map_err(Err(8), noted) do
    Ok(text) -> println(text)
    _ -> println("an error")
  end
  println("${checked(Some(9))} ${checked(None)} ${Some(10).map(noted).unwrap_or(0)}")
end
