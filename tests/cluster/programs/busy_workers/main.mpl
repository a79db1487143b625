# A node whose Python worker holds 200 MB and computes, and which has workers for jobs.

@python("hog.hold", :process) fn hold(size :: Int) -> Bool

fn fib(n :: Int) -> Int = if n < 2 do
  n
else
  fib(n - 1) + fib(n - 2)
end

fn main() do
  let _ = Node.start("busy@127.0.0.1:0", "a cookie for tests")
  println("up ${Node.self()}")
  spawn(fn -> hold(200000000) end)
  for _ in IO.lines() do
    Job.map([30, 30, 30, 30, 30, 30], fib)
    println("mapped")
  end
end
