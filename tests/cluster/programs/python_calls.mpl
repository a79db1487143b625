# Remote functions that are in Python calls. Without arguments, this program runs them.
@python("time.sleep") fn sleep_in_thread(seconds :: Float)

@python("time.sleep", :process) fn sleep_in_process(seconds :: Float)

actor watch(pid :: Pid, place :: String) do
  Process.monitor(pid)
  println("begun in a ${place}")
  receive do
    (:down, _, _, reason) -> println("${place}: ${reason}")
  end
end

fn hang(place :: String) do
  spawn(watch, Process.self(), place)
  if place == "thread" do
    sleep_in_thread(600.0)
  else
    sleep_in_process(600.0)
  end
end

fn finish_after_input() -> Int do
  println("waiting")
  let _ = IO.read_line()
  sleep_in_thread(0.0)
  sleep_in_process(0.0)
  7
end

fn main() do
  Node.start("node@127.0.0.1:0", "a cookie for tests")
  case Env.args() do
    [host, "finish"] -> do
      spawn(fn -> println("${Node.call(host, finish_after_input, timeout: :infinity)}") end)
      Node.subscribe(fn _ -> false end, fn _ -> true end)
      receive do
        true -> println("the host is stopping")
      end
    end
    [host] -> do
      let _ = Job.map(["thread", "process"], fn place ->
        Node.call(host, hang, place, timeout: :infinity)
      end)
      ()
    end
    _ -> println(Node.self())
  end
end
