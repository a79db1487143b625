# Compute the balance point of each rod in a hanging mobile, and the space that it needs.
from Designs import design
from Mobiles import balance, weight
from Space import clashes, drop, radius

pub fn run(size :: Int) -> String do
  let lines = for n in 0..size do
    let mobile = balance(design(n * 37 + 1, 6))
    let knocks = clashes(mobile, "/")
    let room = "${2 * radius(mobile)} by ${drop(mobile)} mm"
    "mobile ${n}: ${weight(mobile)} g, ${room}, ${knocks.length()} clashes ${knocks.take(3).join(" ")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
