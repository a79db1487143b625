# `Node.call` takes `timeout:`, unless the keyword arguments fill the target's last parameter.
fn nap(ms :: Int) -> Int do
  Timer.sleep(ms)
  ms
end

fn limit(options :: Map<String, Int>) -> Int = options["timeout"]

fn noted(n :: Int) -> Int do
  println("${n}")
  n
end

fn main() do
  Node.start("caller@127.0.0.1:0", "a cookie for this test")
  let node = Node.self()
  println("${Node.call(node, nap, 5000, timeout: 10)}")
  println("${Node.call(node, nap, noted(1), timeout: noted(5000))}")
  println("${Node.call(node, nap, 2, timeout: :infinity)}")
  println("${Node.call(node, limit, timeout: 3)}")
  println("${Node.call(node, limit, %{"timeout" => 4}, timeout: 5000)}")
  exit(0)
end
