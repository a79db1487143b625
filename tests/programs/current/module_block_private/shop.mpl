module Tax do
  pub fn rate() -> Int = 19
end
