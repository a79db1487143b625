struct Problem do
  why :: String
end

impl Display for Problem do
  fn to_string(self) -> String = "problem: ${self.why}"
end

actor idle() do
  receive do
    n -> println("${n + 1}")
  end
end

fn main() -> Int ! Problem do
  let pid = spawn(idle)
  println("${Process.alive(pid)}")
  Err(Problem { why: "no tea" })
end
