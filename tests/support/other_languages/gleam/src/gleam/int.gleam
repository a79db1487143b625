import gleam/order.{type Order, Eq, Gt, Lt}

@external(erlang, "erlang", "integer_to_binary")
pub fn to_string(x: Int) -> String

pub fn parse(string: String) -> Result(Int, Nil) {
  case read(string) {
    #(number, "") -> Ok(number)
    _ -> Error(Nil)
  }
}

pub fn compare(a: Int, with b: Int) -> Order {
  case a < b, a == b {
    True, _ -> Lt
    _, True -> Eq
    _, _ -> Gt
  }
}

// Gives `#(error, reason)` for what begins with no number, which no `""` matches.
@external(erlang, "string", "to_integer")
fn read(string: String) -> #(Int, String)
