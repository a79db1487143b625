# In a program without processes, `exit` terminates immediately and flushes the output.
fn check(n :: Int) -> Int do
  if n > 2 do
    exit(n)
  else
    n
  end
end

fn main() do
  print("so far")
  for n in 1..9 do
    println(" ${check(n)}")
  end
  println("not reached")
end
