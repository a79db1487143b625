##! Rate limiting: events per minute for each API key.

struct Window do
  limit :: Int
  counts :: Map<String, Int>
  refused :: Int
end

service Meter do
  fn init(limit :: Int) -> Window do
    Window {
      limit: limit,
      counts: Map.new(),
      refused: 0
    }
  end

  call Admit(key :: String, amount :: Int) :: Bool do |window|
    let used = if Map.has_key(window.counts, key) do
      Map.get(window.counts, key)
    else
      0
    end
    if used + amount > window.limit do
      (%{window | refused: window.refused + 1}, false)
    else
      (%{window | counts: Map.put(window.counts, key, used + amount)}, true)
    end
  end

  call Refused() :: Int do |window|
    (window, window.refused)
  end

  cast StartWindow() do |window|
    %{window | counts: Map.new()}
  end
end

actor meter_ticker(meter :: Pid) do
  Timer.sleep(60000)
  Meter.start_window(meter)
  meter_ticker(meter)
end
