# A `let` in a loop creates a new binding. The outer one is unchanged, and the compiler warns.
fn main() do
  let n = 0
  for _ in 0..3 do
    let n = n + 1
  end
  println("${n}")
end
