# Each job runs long enough to be worth offloading to another core.
struct Place do
  name :: String
  found :: List<Int>
end

type Finding do
  Nothing
  Found(Place, Map<String, Int>)
end deriving(Eq)

impl Display for Place do
  fn to_string(self) = "<${self.name}: ${self.found}>"
end

let factor = 3

let names = ["tea", "cake"]

fn work(n) when n < 2 = n
fn work(n) = work(n - 1) + work(n - 2)

fn search(n :: Int) -> Finding do
  if n % 7 == 0 do
    Nothing
  else
    let place = Place {
      name: "${names.at(n % 2).unwrap()}${n}",
      found: [work(20), n * factor]
    }
    Found(place, %{"${place}" => n})
  end
end

fn by_chance(_) = (work(20), Random.int(0..1000000000000))

fn seeded(n :: Int) -> Int do
  Random.seed(n)
  work(20) + Random.int(0..1000000)
end

fn compose(f, g) = fn n -> g(f(n)) end

fn main() do
  let numbers = (1..61).to_list()
  let found = Job.map(numbers, search)
  println("${found.length()} ${found.head()}")
  println("${found == numbers.map(fn n -> Ok(search(n)) end)}")

  # This closure forces the compiler to assume that any one-argument function may suspend.
  let pause = fn ms -> Timer.sleep(ms) end
  pause(0)
  let offset = 100
  let both = compose(fn n -> work(21) + n end, fn n ->
    (n - offset, :sum, 0.5 * Int.to_float(n))
  end)
  println("${Job.map(numbers, both).at(59)}")

  let jobs = numbers.map(fn n -> Job.async(fn -> work(21) + n * offset end) end)
  println("${jobs.map(fn job -> Job.await(job).unwrap() end).sum()}")

  let joined = Job.map_chunks((0..3000).to_list(), fn part ->
    part.filter(fn n -> n % 3 == 0 end).map(fn n -> (n, work(14)) end)
  end)
  println("${joined.unwrap().length()} ${joined.unwrap().last()}")
  println("${Job.map_chunks([], fn part -> part.map(search) end)}")

  # Each job has its own random number sequence.
  println("${Job.map(numbers, by_chance).uniq().length()}")
  println("${Job.map(numbers, seeded).filter_map(Result.ok).sum()}")
end
