# A worker node that runs actors on behalf of other nodes.
#
# Run it in one terminal, and client.mpl in another:
#
#   ./scripts/meshc run samples/cluster/worker.mpl
#   ./scripts/meshc run samples/cluster/client.mpl
#
# The worker listens on port 4101. Append `-- 5101` to use port 5101 instead. When the client runs,
# the worker prints:
#
#   worker@localhost:4101 is ready
#   squaring 7
#   squaring 12
#   dividing 1 by 0
#   closing
#
# It also reports the division by zero on standard error, and stops at the client's request.

# A remote spawn identifies an actor by its name and parameter types, so both programs declare these
# three actors. The worker runs the definitions in this file.
actor squarer() do
  receive do
    (customer, n) -> reply(customer, n)
  end
  squarer()
end

actor divider(a :: Int) do
  receive do
    b -> divide(a, b)
  end
end

actor closer() do
  println("closing")
  Node.stop()
end

fn reply(customer :: Pid, n :: Int) do
  println("squaring ${n}")
  send(customer, n * n)
end

fn divide(a :: Int, b :: Int) do
  println("dividing ${a} by ${b}")
  println("the quotient is ${a / b}")
end

fn port(args :: List<String>) -> String do
  case args do
    [given] -> given
    _ -> "4101"
  end
end

fn main() do
  let name = "worker@localhost:${port(Env.args())}"
  if Node.start(name, "a long and random secret") == 0 do
    println("${Node.self()} is ready")
  else
    println("cannot start ${name}")
  end
  # The node keeps running after `main` returns, so that it can serve other nodes.
end
