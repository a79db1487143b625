pub fn split(x: String, on substring: String) -> List(String) {
  binary_split(x, substring, [Global])
}

pub fn split_once(
  string: String,
  on substring: String,
) -> Result(#(String, String), Nil) {
  case binary_split(string, substring, []) {
    [before, after] -> Ok(#(before, after))
    _ -> Error(Nil)
  }
}

type Option {
  Global
}

@external(erlang, "binary", "split")
fn binary_split(x: String, on: String, options: List(Option)) -> List(String)
