# The machines of these tests, and subscribers that make a note of each value.

from Boards import Board, Event

pub fn settings() = %{"MESH_ADMIN" => "0.0.0.0:9464"}

pub fn start(names :: List<String>) do
  for name in names do
    Sim.start(name, settings(), Node.start_from_env)
  end
  Timer.sleep(4000)
end

pub fn on(name :: String, function) = Sim.on(name, function).unwrap()

# Like `on`, for a function whose result has pids.
pub fn run_on(name :: String, function) = on(name, fn ->
  function()
  ()
end)

fn subscribers(name :: String) -> Group<Event> = Group.of(name)

# Let the subscribers with this name on all machines exit.
pub fn dismiss(name :: String) = on("web", fn -> Group.publish(subscribers(name), Other(0)) end)

pub fn ids() = (0..8).to_list()

pub fn notes(name :: String) = Sim.history(name).map(fn ((_, text)) -> text end)

pub fn await_notes(name :: String, expected :: List<String>) do
  Sim.eventually("${expected.length()} notes for ${name}", 60000, fn ->
    notes(name).length() >= expected.length()
  end)
  Test.assert_eq(notes(name), expected)
end

pub fn await_last(name :: String, expected :: String) do
  Sim.eventually("${name} is ${expected}", 60000, fn ->
    notes(name).reverse().take(1) == [expected]
  end)
end

# Return the sum of a metric over all watches and these machines.
pub fn metric(names :: List<String>, metric :: String) -> Int do
  let bodies = names.map(fn name ->
    Http.send(Http.build(:get, "http://${name}:9464/metrics")).unwrap().body
  end)
  bodies
    .join("\n")
    .split("\n")
    .filter(fn line -> line.starts_with("${metric}{") end)
    .map(fn line -> line.split(" ").reverse().head().to_float().unwrap() end)
    .sum()
    .to_int()
end

fn record(name :: String) -> () do
  receive do
    Counted(n) -> Sim.note(name, "${n}")
    Listed(names) -> Sim.note(name, names.join(","))
    Paged(page) -> Sim.note(name, "${page.cards.size()} ${page.cards.values().sum()}")
    Other(_) -> return
  end
  record(name)
end

actor count_watcher(name :: String, id :: Int, parts :: Int) do
  Group.join(subscribers(name), self())
  Watch.subscribe(Board.share(id, parts), Counted)
  record(name)
end

actor page_watcher(name :: String, id :: Int) do
  Watch.subscribe(Board.page(id), Paged)
  record(name)
end

actor visitor(name :: String, id :: Int, salt :: Int) do
  Group.join(subscribers(name), self())
  Watch.subscribe(Board.names(id, salt, as: name), Listed)
  record("${name} ${id}")
end
