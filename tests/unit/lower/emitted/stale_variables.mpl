# A waiting actor releases only the variables that are out of scope.
actor pairs(count :: Int) do
  let label = "pair ${count}"
  receive do
    (first, true) -> receive do
      (second, _) -> println(label <> first <> second)
    end
  end
  pairs(count + 1)
end

# The closure still needs `prefix` after the tail call.
actor loader(prefix :: String, text :: String) do
  printer(fn line -> prefix <> line end, text.length())
end

actor printer(format :: Fun(String) -> String, size :: Int) do
  receive do
    line -> paused(format, format(line) <> "${size}")
  end
end

# This actor passes `format` on without reading it.
actor paused(format :: Fun(String) -> String, last :: String) do
  receive do
    _ -> printer(format, last.length())
  end
end

fn main() do
  spawn(pairs, 0)
  spawn(loader, "a", "b")
end

# The inlined `find` has a temporary, which would keep the message.
actor finder() do
  receive do
    text -> println("${%{1 => text <> "!"}.find(1)}")
  end
  finder()
end
