# The services of builds.test.mpl. `builds.py` derives the other builds from this file.

pub struct Score do
  points :: Int
end

pub type Event do
  Bonus(Int)
end

pub type Rating do
  Stars(Int)
  Unrated
end

pub fn all_rooms() -> Group<Event> = Group.of("rooms")

fn new_score() = Score { points: 0 }

@sharded(role: "host") service Room do
  fn init(_id :: Int) = new_score()

  call Add(n :: Int) :: Int do |score|
    (%{score | points: score.points + n}, score.points + n)
  end

  cast Push(n :: Int) do |score|
    %{score | points: score.points + n}
  end

  call Join() :: Pid<Event> do |score|
    Group.join(all_rooms(), self())
    (score, self())
  end

  call Rate(_rating :: Rating) :: Int do |score|
    (score, 0)
  end

  cast Double() do |score|
    %{score | points: 2 * score.points}
  end

  cast Review(_rating :: Rating) do |score|
    %{score | points: score.points + 5}
  end

  call Limit(n :: Int) :: () do |score|
    Process.limit(self(), n)
    (score, ())
  end

  cast Postpone(to :: Pid<Rating>, rating :: Rating) do |score|
    Timer.send_after(to, 60000, rating)
    score
  end

  call Wait() :: Int do |score, _reply|
    score
  end

  cast Remind(ms :: Int) do |score|
    Timer.send_after(self(), ms, Bonus(100))
    score
  end

  cast Snooze(ms :: Int) do |score|
    Timer.sleep(ms)
    Room.push(Service.key(), 10, after: 5000)
    score
  end

  cast Sleep(ms :: Int) do |score|
    Timer.sleep(ms)
    score
  end

  receive do |score|
    Bonus(n) -> %{score | points: score.points + n}
  end
end

@sharded(role: "host", idle: 3000) service Visit do
  fn init(_id :: Int) = new_score()

  cast Count() do |score|
    Sim.note("counted", "")
    score
  end

  call Next() :: Int do |score|
    (%{score | points: score.points + 1}, score.points + 1)
  end
end

@sharded(role: "host", unreadable: "discard") service Cache do
  fn init(_id :: Int) = new_score()

  call Next() :: Int do |score|
    (%{score | points: score.points + 1}, score.points + 1)
  end

  call Join() :: Pid<Event> do |score|
    Group.join(all_rooms(), self())
    (score, self())
  end

  receive do |score|
    _ -> score
  end
end

fn connect(turns) do
  if File.exists(Sim.shared("slow")) do
    Timer.sleep(2000)
  end
  Sim.note("resume", "${turns}")
end

@sharded(role: "host") service Game do
  fn init(_id :: Int) = 0

  fn resume(turns) do
    connect(turns)
    turns
  end

  call Play() :: Int do |turns|
    (turns + 1, turns + 1)
  end
end
