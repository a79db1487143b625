pub fn all_cells() -> Group<Cell> = Group.of("cells")

@sharded(role: "host") service Cell do
  fn init(key :: Int) do
    if key < 0 do
      panic("a negative key")
    end
    (0, 0)
  end

  call Add(n :: Int) :: Int do |(count, ref)|
    ((count + n, ref), count + n)
  end

  call Home() :: String do |state|
    (state, Node.self())
  end

  call Slow(ms :: Int) :: Int do |state|
    Timer.sleep(ms)
    (state, 0)
  end

  call Delayed(ms :: Int) :: Int do |state, reply|
    Timer.send_after(reply, ms, 7)
    state
  end

  call Itself(key :: Int) :: Bool do |state|
    (state, Service.attempt(fn -> Cell.add(key, 0) end).is_err())
  end

  call Equip(pid :: Pid) :: Int do |(count, _)|
    Process.monitor(pid, 10)
    Timer.send_after(self(), 3000, 100)
    Group.join(all_cells(), self())
    ((count, Timer.start(self(), 3000, 1000)), count)
  end

  call Cancel() :: Bool do |(count, ref)|
    ((count, ref), Timer.cancel(ref))
  end

  cast Follow(key :: Int) do |state|
    Cell.monitor(key, 10000)
    state
  end

  # The messages wait in the mailbox while the handler sleeps.
  cast Remind(ms :: Int) do |state|
    send(self(), 10)
    Timer.sleep(ms)
    state
  end

  cast Push(n :: Int) do |(count, ref)|
    (count * 10 + n, ref)
  end

  cast Quit() do |state|
    Service.stop(self())
    state
  end

  receive do |(count, ref)|
    n -> (count + n, ref)
  end

  terminate do |(count, _)|
    Sim.note("terminated", "${count}")
  end
end

@sharded(role: "host") service Blob do
  fn init(_key :: String) = ("", [0])

  call Grow(bytes :: Int) :: Int do |blob|
    let (text, items) = blob
    ((text <> String.repeat("x", bytes), items), String.length(text) + bytes)
  end

  call Fill(count :: Int) :: () do |blob|
    let (text, _) = blob
    ((text, List.repeat(0, count)), ())
  end
end

@sharded(role: "host", idle: 1000) service Visit do
  fn init(key :: String) do
    if key == "busy" do
      Timer.send_every(self(), 100, :tick)
    end
    0
  end

  call Next() :: Int do |count|
    (count + 1, count + 1)
  end

  receive do |count|
    :tick ->
      Timer.sleep(120)
      count
  end

  terminate do |_|
    Timer.sleep(200)
    Sim.note("terminated", "visit")
  end
end

@sharded(role: "host") service Lazy do
  fn init(key :: Int) do
    Sim.note("started", "${key}")
    Lazy.load(key)
    0
  end

  cast Load() do |state|
    Service.stop(self())
    state
  end
end
