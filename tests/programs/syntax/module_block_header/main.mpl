import Tax

module Tax  # A comment can separate the name from the `do`.
do
  pub fn rate() = 19
end

fn main() = println("${Tax.rate()}")
