import Early

let prefix = String.to_upper("p")

impl Display for Point do
  fn to_string(self) = prefix
end

fn main() = println(Early.text())
