# `Process.exit` with one argument exits the program, from any process.

actor sleeper() do
  Timer.sleep(60000)
end

fn main() do
  println("${Process.exit(spawn(sleeper), "kill")}")
  let stop :: Fun(Int) -> () = Process.exit
  spawn(fn ->
    7
      |> stop
  end)
  Timer.sleep(60000)
  println("not reached")
end
