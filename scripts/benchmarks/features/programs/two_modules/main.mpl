# Join sets with a union-find structure that is in another module.
import Forest

fn run(n :: Int) -> String do
  let parents = (0..n).reduce(Forest.create(n), fn parents, i ->
    Forest.join(parents, i * 7 % n, i * i % n)
  end)
  "${Forest.count(parents)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
