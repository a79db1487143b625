# The driver also runs this module with `@entity` in place of the first attribute.

pub struct Page do
  cards :: Map<String, Int>
  total :: Int
end

pub type Event do
  Counted(Int)
  Listed(List<String>)
  Paged(Page)
  Other(Int)
end

pub struct State do
  count :: Int = 0
  cards :: Map<String, Int> = %{}
  text :: String = ""
end

@sharded service Board do
  fn init(id :: Int) do
    if id == 666 do
      panic("cursed")
    end
    State {}
  end

  call Add(n :: Int) :: Int do |state|
    (%{state | count: state.count + n}, state.count + n)
  end

  cast Bump() do |state|
    %{state | count: state.count + 1}
  end

  call Put(names :: List<String>, n :: Int) :: () do |state|
    let cards = names.reduce(state.cards, fn cards, name -> cards.put(name, n) end)
    (%{state | cards}, ())
  end

  call Write(text :: String) :: () do |state|
    (%{state | text}, ())
  end

  call Forget() :: () do |state|
    Service.delete()
    (state, ())
  end

  watch Share(parts :: Int) :: Int do |state|
    state.count / parts
  end

  watch Ratio() :: Int do |state|
    100 / (5 - state.count)
  end

  watch Page() :: Page do |state|
    Page {
      cards: state.cards,
      total: state.count
    }
  end

  watch Names(_salt :: Int) :: List<String> do |_state, names|
    names.sort()
  end

  watch Copies() :: List<String> do |state|
    (0..state.count).to_list().map(fn _ -> state.text end)
  end
end

# A key that follows the board with its own id.
@sharded service Mirror do
  fn init(id :: Int) do
    Watch.subscribe(Board.share(id, 1), Counted)
    []
  end

  call Seen() :: List<Int> do |seen|
    (seen, seen)
  end

  call Follow(id :: Int) :: () do |seen|
    (seen, Watch.subscribe(Board.ratio(id), Other))
  end

  call Greet(id :: Int) :: () do |seen|
    (seen, Watch.subscribe(Board.names(id, 0, as: "mirror"), Listed))
  end

  cast Sleep(ms :: Int) do |seen|
    Timer.sleep(ms)
    seen
  end

  receive do |seen|
    Counted(n) -> seen.append(n)
    _ -> seen
  end
end

@sharded(idle: 1000) service Cache do
  fn init(_id :: Int) = 0

  call Add(n :: Int) :: Int do |count|
    Process.limit(self(), 2)
    (count + n, count + n)
  end

  cast Fill() do |count|
    send(self(), 0)
    send(self(), 0)
    count + 1
  end

  receive do |count|
    0 -> count
  end

  watch Value() :: Int do |count|
    count
  end
end
