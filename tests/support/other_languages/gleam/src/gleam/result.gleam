pub fn try(
  result: Result(a, e),
  apply fun: fn(a) -> Result(b, e),
) -> Result(b, e) {
  case result {
    Ok(value) -> fun(value)
    Error(error) -> Error(error)
  }
}

pub fn replace_error(result: Result(a, e), error: f) -> Result(a, f) {
  case result {
    Ok(value) -> Ok(value)
    Error(_) -> Error(error)
  }
}
