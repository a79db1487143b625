# The error is reported at the line of the `?`, not at the line of the actor.
fn half(n) do
  if n % 2 == 1 do
    Err("${n} is odd")
  else
    Ok(n / 2)
  end
end

actor worker() do
  receive do
    n -> do
      println("got ${n}")
      let result = half(n).map(fn n -> n + 1 end)?
      println("${result}")
    end
  end
  worker()
end

fn main() do
  let pid = spawn(worker)
  send(pid, 4)
  send(pid, 3)
  Process.monitor(pid)
  receive do
    (:down, _, _, reason) -> println("ended: ${reason}")
  end
  Process.monitor(spawn(fn ->
    println("a function")
    println("${half(5)?}")
  end))
  receive do
    (:down, _, _, reason) -> println("ended: ${reason}")
  end
end
