# Classify handwritten digits with a scikit-learn model on several nodes. The first node splits 597
# digits between the others:
#
#   ./scripts/meshc run --nodes 3 samples/python/digits
#
# Output:
#
#   [node1] node2@127.0.0.1:4371 classified 299 digits, 296 of them correctly
#   [node1] node3@127.0.0.1:4372 classified 298 digits, 279 of them correctly
type Digit = List<Float>

@python("model.read") fn read(digits :: List<Digit>) -> List<Int>
@python("model.unknown") fn unknown() -> List<(Digit, Int)>

# Count the correctly classified digits. This runs on the workers, each with its own model.
pub fn correct(digits :: List<(Digit, Int)>) -> Int do
  let found = read(digits.map(fn ((pixels, _)) -> pixels end))
  found.zip(digits).filter(fn ((read, (_, label))) -> read == label end).length()
end

fn evaluate(node :: String, digits :: List<(Digit, Int)>) -> String do
  let right = digits.chunk(50).map(fn some -> Node.call(node, correct, some).unwrap() end).sum()
  "${node} classified ${digits.length()} digits, ${right} of them correctly"
end

actor stopper() do
  receive do
    :stop -> Node.stop()
  end
end

fn main() do
  Node.start_from_env().unwrap()
  if Env.get("MESH_NODE_INDEX", "1") == "1" do
    let workers = Node.list()
    if workers == [] do
      panic("run this with --nodes 3")
    end
    let digits = unknown()
    let parts = digits.chunk(digits.length() / workers.length() + 1)
    let jobs = for (worker, part) in workers.zip(parts) do
      Job.async(fn -> evaluate(worker, part) end)
    end
    for (worker, job) in workers.zip(jobs) do
      println(Job.await(job).unwrap())
      send(Node.spawn(worker, stopper), :stop)
    end
    Node.stop()
  end
end
