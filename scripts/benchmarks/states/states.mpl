# The workloads of `./scripts/bench states`. Each line of input is a command, and gets one line.

struct Card do
  text :: String
  x :: Int
end

fn card(n :: Int) = Card {
  text: "Card ${n} has a text of about ten short words in it",
  x: n
}

struct Board do
  title :: String
  cards :: Map<String, Card>
end

# The key of each entity is its number of items.
@entity service Boards do
  fn init(size :: Int) do
    Board {
      title: "plan",
      cards: Map.from_list(for n in 0..size do
        ("c${n}", card(n))
      end)
    }
  end

  call Put(n :: Int) :: () do |board|
    (%{board | cards: board.cards.put("c${n * 7919 % Service.key()}", card(n))}, ())
  end

  call Move(n :: Int) :: () do |board|
    let id = "c${n * 7919 % Service.key()}"
    (%{board | cards: board.cards.delete(id).put(id, card(n))}, ())
  end

  call Count() :: Int do |board|
    (board, board.cards.size())
  end
end

@entity service Logs do
  fn init(size :: Int) = for n in 0..size do
    card(n)
  end

  call Slide(n :: Int) :: () do |cards|
    (cards.append(card(n)).drop(1), ())
  end

  call Replace(n :: Int) :: () do |cards|
    (cards.set(n * 7919 % Service.key(), card(n)), ())
  end

  call Count() :: Int do |cards|
    (cards, cards.length())
  end
end

@entity service Counters do
  fn init(size :: Int) = Map.from_list(for n in 0..size do
    (n, 0)
  end)

  call Add(n :: Int) :: () do |counts|
    (counts.put(n * 7919 % Service.key(), n), ())
  end
end

fn edit(kind :: String, size :: Int, n :: Int) = case kind do
  "put" -> Boards.put(size, n, timeout: :infinity)
  "move" -> Boards.move(size, n, timeout: :infinity)
  "slide" -> Logs.slide(size, n, timeout: :infinity)
  "replace" -> Logs.replace(size, n, timeout: :infinity)
  _ -> Counters.add(size, n, timeout: :infinity)
end

# Returns the longest time in milliseconds for which the node has run no other process.
fn longest_pause(body :: Fun() -> Int) -> Int do
  let job = Job.async(body)
  pause_until(fn -> not Process.alive(job) end, 0)
end

fn pause_until(is_done :: Fun() -> Bool, longest :: Int) -> Int do
  let start = Timer.now_ms()
  Timer.sleep(10)
  let pause = Math.max(longest, Timer.now_ms() - start - 10)
  if is_done() do
    pause
  else
    pause_until(is_done, pause)
  end
end

fn obey(kind :: String, numbers :: List<Int>) -> Int do
  case (kind, numbers) do
    ("map", [size]) -> longest_pause(fn -> Boards.count(size, timeout: :infinity) end)
    ("list", [size]) -> longest_pause(fn -> Logs.count(size, timeout: :infinity) end)
    (_, [size, first, count]) -> for n in first..(first + count) do
      edit(kind, size, n)
    end.length()
    _ -> panic("unknown command")
  end
end

fn main() do
  for line in IO.lines() do
    let words = line.split(" ")
    println("${obey(words[0], words.drop(1).map(fn word -> word.to_int().unwrap() end))}")
  end
end
