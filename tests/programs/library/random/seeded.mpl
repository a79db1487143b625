# A process that has called `seed` produces the same numbers in every run, regardless of others.
fn draw() = (0..5).map(fn _ -> Random.int(1..7) end)

fn play(seed :: Int) -> List<Int> do
  Random.seed(seed)
  let first = draw()
  Timer.sleep(1)
  first ++ draw()
end

fn both(seed) do
  let jobs = [Job.async(fn -> play(seed) end), Job.async(fn -> play(seed) end)]
  jobs.map(fn job -> Job.await(job) end)
end

fn main() do
  println("${both(7)}")
  println("${both(-7)}")
  Random.seed(7)
  println(
    "${draw()} ${Random.shuffle([1, 2, 3, 4, 5])} ${Random.pick(["a", "b", "c"])} ${Random.float()}"
  )
end
