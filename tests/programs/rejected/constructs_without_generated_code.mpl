interface Labelled do
  fn to_string(code) -> String
end

impl Labelled for Int do
  fn to_string(code) = "code"
end

fn label(code) -> String = to_string(code)

actor reader() do
  for _ in 0..3 do
    receive do
      n when (if n == 2 do break else true end) -> println("${n}")
    end
  end
end

fn main() = println(label(7))
