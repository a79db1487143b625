fn rollback() -> Int ! String = Ok(1)

fn same_line(result :: Int ! String) -> Int ! String do
  case result do
    Ok(0) -> rollback(); Err("nothing saved")
    Ok(n) -> Ok(n)
    Err(e) -> Err(e)
  end
end

fn next_line(result :: Int ! String) -> Int ! String do
  case result do
    Err(e) -> rollback()
      Err(e)
    Ok(n) -> Ok(n)
  end
end

fn needed(option :: Int?) -> Int? = case option do Some(n) -> List.at([1], n); None end

fn no_call(option :: Int?) -> Int? = case option do Some(0) -> Some(1); Some(1); _ -> None end

fn aligned(result :: Int ! String) -> Int ! String do
  case result do
    Ok(0) -> rollback()
    Ok(1)
    _ -> Ok(2)
  end
end

fn main() = ()
