# A node of `./scripts/bench scale`. It reads commands from stdin, and prints a line for each.

@entity service Counter do
  fn init(_key :: String) = 0

  call Add(n :: Int) :: Int do |count|
    (count + n, count + n)
  end
end

fn add(key :: String) = Service.attempt(fn -> Counter.add(key, 1) end).is_ok()

# Calls random keys until the deadline. Returns the numbers of answered and of failed calls.
fn load(keys :: Int, until :: Int, answered :: Int, failed :: Int) -> (Int, Int) do
  if Timer.now_ms() >= until do
    (answered, failed)
  else if add("k${Random.int(0..keys)}") do
    load(keys, until, answered + 1, failed)
  else
    load(keys, until, answered, failed + 1)
  end
end

fn reach(key :: String) -> Bool = add(key) || reach(key)

fn concurrently<A, B>(items :: List<A>, body :: Fun(A) -> B) -> List<B> do
  items
    .map(fn item -> Job.async(fn -> body(item) end) end)
    .map(fn job -> Job.await(job).unwrap() end)
end

fn main() do
  if Node.start(Env.args()[0], "a cookie for the benchmark") != 0 do
    panic("cannot start the node")
  end
  println("ready ${Node.self()}")
  for line in IO.lines() do
    let words = line.split(" ")
    if words[0] == "load" do
      let numbers = words.drop(1).map(fn text -> text.to_int().unwrap() end)
      let (callers, keys, until) = (numbers[0], numbers[1], Timer.now_ms() + numbers[2])
      let counts = concurrently((0..callers).to_list(), fn _ -> load(keys, until, 0, 0) end)
      let (answered, failed) = counts.unzip()
      println("calls ${answered.sum()} ${failed.sum()}")
    else
      let _ = concurrently(words.drop(1), reach)
      println("reached")
    end
  end
end
