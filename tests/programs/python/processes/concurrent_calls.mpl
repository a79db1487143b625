# 100 processes run Python code concurrently, each in its own thread, while others continue.

@python("callers.barrier.wait") fn meet() -> Int
@python("callers.barrier.n_waiting", :here) fn waiting -> Int

actor guest(boss :: Pid<String>) do
  meet()
  send(boss, "met")
end

actor ticker(boss :: Pid<String>, left :: Int) do
  Timer.sleep(1)
  if left == 0 do
    send(boss, "ticked")
  else
    ticker(boss, left - 1)
  end
end

fn all_wait() do
  if waiting() < 100 do
    Timer.sleep(1)
    all_wait()
  end
end

fn main() do
  let me = self()
  for _ in 0..100 do
    spawn(guest, me)
  end
  all_wait()
  spawn(ticker, me, 20)
  receive do
    text -> println(text)
  end
  meet()
  for _ in 0..100 do
    receive do
      _ -> ()
    end
  end
  println("all have met")
end
