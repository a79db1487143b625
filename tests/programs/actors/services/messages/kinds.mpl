# A service with a `receive` handles timer, monitor, link and ordinary messages. Unmatched messages
# are dropped and leave the state unchanged.
type Note do
  Tick(Int)
  Word(String)
  Unknown
end

service Log do
  fn init(watched :: Pid) -> List<String> do
    Process.trap_exit(true)
    Process.monitor(watched)
    Timer.send_after(self(), 1, Tick(3))
    []
  end

  call Lines() :: List<String> do |lines|
    (lines, lines)
  end

  cast Link(pid :: Pid) do |lines|
    link(pid)
    lines ++ ["linked"]
  end

  receive do |lines|
    Tick(0) -> lines ++ ["no more ticks"]
    Tick(n) -> do
      Timer.send_after(self(), 1, Tick(n - 1))
      lines ++ ["tick ${n}"]
    end
    Word(text) when String.length(text) > 3 -> lines ++ [text]
    (:down, _, _, reason) -> lines ++ ["down: ${reason}"]
    (:exit, _, reason) -> lines ++ ["exit: ${reason}"]
  end
end

actor worker(name :: String) do
  receive do
    n -> println("${name}: ${10 / n}")
  end
end

fn wait_for(log, count :: Int) do
  if List.length(Log.lines(log)) < count do
    Timer.sleep(1)
    wait_for(log, count)
  end
end

fn main() do
  let watched = spawn(worker, "watched")
  let log = Log.start(watched)
  wait_for(log, 4)
  send(watched, 5)
  wait_for(log, 5)
  let linked = spawn(worker, "linked")
  Log.link(log, linked)
  Log.lines(log)
  send(linked, 0)
  wait_for(log, 7)
  Process.exit(log, "please")
  send(log, Word("hello"))
  send(log, Word("no"))
  send(log, Unknown)
  for line in Log.lines(log) do
    println(line)
  end
end
