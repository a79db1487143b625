/// As in Gleam's own library.
pub fn println(string: String) -> Nil {
  put_chars([string, "\n"])
  Nil
}

@external(erlang, "io", "put_chars")
fn put_chars(strings: List(String)) -> anything
