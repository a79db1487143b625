@sharded(role: "host") service Cell do
  fn init(_key :: Int) = ""

  call Grow(bytes :: Int) :: Int do |text|
    (text <> String.repeat("x", bytes), String.length(text) + bytes)
  end

  call Home() :: String do |text|
    (text, Node.self())
  end

  cast Hang() do |text|
    Timer.sleep(3600000)
    text
  end
end

@sharded(role: "host") service Stopwatch do
  fn init(_key :: Int) = Timer.now_ms()

  call Read() :: Int do |started|
    (started, Timer.now_ms() - started)
  end
end

fn keys() = (0..1500).to_list()

# The first keys have states of 10 MB.
fn size_of(key :: Int) = if key < 6 do
  10000000
else
  1
end

fn for_each_key(request) = Job.map(keys().chunk(100), fn some -> some.map(request) end)
  .flat_map(Result.unwrap)

fn home_of(key :: Int) = Service.attempt(fn -> Cell.home(key, timeout: 60000) end)
  .unwrap_or("failed")

fn is_intact(key :: Int) = Cell.grow(key, 0, timeout: 60000) == size_of(key)

actor obey() do
  for line in IO.lines() do
    let answer = case line.split(" ") do
      ["fill"] -> Json.encode(
        for_each_key(fn key -> Cell.grow(key, size_of(key), timeout: 60000) end)
      )
      ["stopwatch"] -> Json.encode(Stopwatch.read(1, timeout: 60000))
      ["homes"] -> Json.encode(for_each_key(home_of))
      ["intact"] -> Json.encode(for_each_key(is_intact))
      ["home", key] -> Json.encode(home_of(String.to_int(key).unwrap()))
      [_, key] -> "${Cell.hang(String.to_int(key).unwrap()) == ()}"
      _ -> ""
    end
    println(answer)
  end
end

fn main() do
  Node.start(Env.get("NAME", ""), "fortress")
  for peer in Env.get("PEERS", "").split(",").filter(fn name -> name != "" end) do
    Node.connect(peer)
  end
  println(Node.self())
  spawn(obey)
end
