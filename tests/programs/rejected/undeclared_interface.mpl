struct Password do
  text :: String
end

impl Dispaly for Password do
  fn to_string(self) = "***"
end

impl Zero for Password do
  fn default() = Password { text: "" }
end

impl Secret for Password do
  fn reveal(self) = self.text
end

impl Secret for Int do
  fn reveal(self) = "0"
end

fn main() = println(1)
