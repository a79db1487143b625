module tax do
end

module Tax_Rate do
end

fn main() do
  println("ready")
end
