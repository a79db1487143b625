pub type Event do
  Tick(Int)
  Release
end

pub struct Tally do
  total :: Int
  waiting :: List<Pid<Int>>
end

pub fn news() -> Group<Event> = Group.of("news")

@sharded service Room do
  fn init(_name :: String) = Tally {
    total: 0,
    waiting: []
  }

  call Address() :: Pid<Event> do |tally|
    (tally, self())
  end

  call Share(parts :: Int) :: Int do |tally|
    let total = tally.total + 60 / parts
    (%{tally | total}, total)
  end

  call Nap(ms :: Int) :: Int do |tally|
    Timer.sleep(ms)
    (tally, tally.total)
  end

  call Await() :: Int do |tally, reply|
    %{tally | waiting: [reply]}
  end

  cast Listen() do |tally|
    Group.join(news(), self())
    tally
  end

  receive do |tally|
    Tick(n) -> %{tally | total: tally.total + n}
    Release -> do
      for reply in tally.waiting do
        send(reply, tally.total)
      end
      tally
    end
  end
end
