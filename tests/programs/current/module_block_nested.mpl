module Shop do
  module Tax do
    pub fn rate() -> Int = 19
  end
end

fn main() do
  module Local do
  end
  println("ready")
end
