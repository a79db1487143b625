# Tune a scikit-learn classifier on two workers. Each command needs these variables:
# MESH_CLUSTER_COOKIE with a secret, MESH_PEERS with the names of all nodes, and MESH_NODE_NAME with
# its own. Run the first command twice, with MESH_NODE_ROLES=worker:
#
#   ./scripts/meshc run samples/python/tuning
#   ./scripts/meshc run samples/python/tuning -- driver
#
# Workers may join, restart or crash in the meantime. The driver prints:
#
#   correct digits: [1477, 1641, 1682, 1712, 1726, 1674, 1131, 255]
@python("numpy.ndarray", :data) type Array
@python("sklearn.datasets.load_digits(return_X_y=True)") fn digits() -> (Array, Array)
@python("model.count_correct", :process)
fn count_correct(x :: Array, y :: Array, gamma :: Float) -> Int

fn main() do
  Node.start_from_env().unwrap()
  if Env.args() == ["driver"] do
    let (pixels, labels) = digits()
    let gammas = [0.00001, 0.00003, 0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03]
    let score = fn gamma -> count_correct(pixels, labels, gamma) end
    let counts = Node.map(gammas, score, role: "worker", progress: true)
    println("correct digits: ${counts.map(Result.unwrap)}")
    exit(0)
  end
end
