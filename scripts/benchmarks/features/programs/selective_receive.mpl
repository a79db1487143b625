# Handle urgent messages before the routine ones that arrived among them.
type Ticket do
  Urgent(Int)
  Routine(Int)
end

fn handle(left :: Int, digest :: Int) -> Int do
  if left == 0 do
    return digest
  end
  let id = receive do
    Urgent(id) -> id
    after 0 -> receive do
      Routine(id) -> id
    end
  end
  handle(left - 1, (digest * 31 + id) % 1000003)
end

fn run(n :: Int) -> String do
  for id in 0..n do
    send(self(), if id % 10 == 0 do
      Urgent(id)
    else
      Routine(id)
    end)
  end
  "${handle(n, 0)}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
