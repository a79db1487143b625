import Tax

module Tax do
  pub fn rate(country :: String) -> Int do
    panic("no rate for ${country}")
  end
end

fn main() do
  println("${Tax.rate("Atlantis")}")
end
