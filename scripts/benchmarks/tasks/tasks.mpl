# `Node.map` in `bench tasks`. A node without arguments is a worker. The driver gets `WORKLOAD=COUNT`
# for each measurement. It prints the rates as a JSON array.

@python("numpy.ndarray", :data) type Array
@python("scripts.benchmarks.tasks.work.Batch") type Batch

@python("scripts.benchmarks.tasks.work.Batch") fn create(workload :: String, count :: Int) -> Batch
@python("batch.items") fn numbers(batch :: Batch) -> List<Int>
@python("batch.items") fn arrays(batch :: Batch) -> List<Array>
@python("batch.rate(results)") fn number_rate(batch :: Batch, results :: List<Int>) -> Float
@python("batch.rate(results)") fn array_rate(batch :: Batch, results :: List<Array>) -> Float

@python("scripts.benchmarks.tasks.work.empty", :process) fn empty_python(number :: Int) -> Int
@python("scripts.benchmarks.tasks.work.compute", :process) fn compute(number :: Int) -> Int
@python("scripts.benchmarks.tasks.work.scale", :process) fn scale(array :: Array) -> Array

fn empty(number :: Int) -> Int = 2 * number

fn measure(workload :: String, count :: Int) -> Float do
  let batch = create(workload, count)
  if workload == "arrays" do
    let results = Node.map(arrays(batch), scale, role: "worker", concurrency: 2)
    array_rate(batch, results.map(Result.unwrap))
  else
    let results = case workload do
      "empty" -> Node.map(numbers(batch), empty, role: "worker", concurrency: 64)
      "empty-python" -> Node.map(numbers(batch), empty_python, role: "worker", concurrency: 2)
      _ -> Node.map(numbers(batch), compute, role: "worker", concurrency: 2)
    end
    number_rate(batch, results.map(Result.unwrap))
  end
end

fn main() do
  Node.start_from_env().unwrap()
  if Env.args() == [] do
    println("ready")
  else
    let rates = for argument in Env.args() do
      let parts = argument.split("=")
      let count = parts[1].to_int().unwrap()
      measure(parts[0], count / 4 + 1)
      measure(parts[0], count)
    end
    println(Json.encode(rates))
    exit(0)
  end
end
