# Calls that never return.

@python("threading.Event", :shared) type Event
@python("event.set()", :here) fn notify(event :: Event)
@python("signal.raise_signal(signal.SIGUSR1)", :here) fn signal() -> () ! String

fn fib(n :: Int) -> Int = if n < 2 do
  n
else
  fib(n - 1) + fib(n - 2)
end

fn spin(n :: Int) -> Int = if n < 0 do
  n
else
  spin((n + 1) % 7)
end

actor witness(caller :: Pid, exited :: Event) do
  Process.monitor(caller)
  receive do
    (:down, _, _, _) -> notify(exited)
  end
end

fn work(how :: Atom, begun :: Event, exited :: Event) -> Int do
  spawn(witness, Process.self(), exited)
  notify(begun)
  case how do
    :recursion -> fib(90)
    :loop -> spin(0)
    :library -> Iter.from(0..9223372036854775807)
      |> Iter.filter(fn n -> n < 0 end)
      |> Iter.count()
    _ -> quick(1000000000)
  end
end

service Worker do
  fn init() -> Int = 0

  call Compute(begun :: Event) :: Int do |state|
    notify(begun)
    (state, fib(90))
  end
end

pub fn forever(how :: Atom, begun :: Event, exited :: Event) -> Int do
  case how do
    :job -> Job.await(Job.async(fn -> work(:loop, begun, exited) end)).unwrap()
    :service -> do
      spawn(witness, Process.self(), exited)
      Worker.compute(Worker.start(), begun)
    end
    _ -> work(how, begun, exited)
  end
end

pub fn quick(ms :: Int) -> Int do
  Timer.sleep(ms)
  ms
end

pub fn signalled() -> Bool = signal().is_ok()
