# Classify handwritten digits with a scikit-learn model on several nodes. Start two workers:
#
#   ./scripts/meshc run samples/python/digits -- 4301
#   ./scripts/meshc run samples/python/digits -- 4302
#
# Then start a coordinator with its own port and the workers' ports. It splits 597 digits between
# the workers:
#
#   ./scripts/meshc run samples/python/digits -- 4300 4301 4302
#
# Output:
#
#   reader@localhost:4301 classified 299 digits, 296 of them correctly
#   reader@localhost:4302 classified 298 digits, 279 of them correctly
type Digit = List<Float>

@python("model.read") fn read(digits :: List<Digit>) -> List<Int>
@python("model.unknown") fn unknown() -> List<(Digit, Int)>

# Count the correctly classified digits. This runs on the workers, each with its own model.
pub fn correct(digits :: List<(Digit, Int)>) -> Int do
  let found = read(digits.map(fn ((pixels, _)) -> pixels end))
  found.zip(digits).filter(fn ((read, (_, label))) -> read == label end).length()
end

fn evaluate(node :: String, digits :: List<(Digit, Int)>) -> String do
  while not Node.ping(node) do
    Timer.sleep(100)
  end
  let right = digits.chunk(50).map(fn some -> Node.call(node, correct, some).unwrap() end).sum()
  "${node} classified ${digits.length()} digits, ${right} of them correctly"
end

fn main() do
  let (own :: ports) = Env.args()
  Node.start("reader@localhost:${own}", "a long and random secret")
  if ports != [] do
    let digits = unknown()
    let parts = digits.chunk((digits.length() + 1) / ports.length())
    let jobs = for (port, part) in ports.zip(parts) do
      Job.async(fn -> evaluate("reader@localhost:${port}", part) end)
    end
    for job in jobs do
      println(Job.await(job).unwrap())
    end
    Node.stop()
  end
end
