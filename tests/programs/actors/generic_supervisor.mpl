actor reporter<T>(owner :: Pid<String>, values :: List<T>) do
  send(owner, "${values}")
end

supervisor Keeper<T>(owner :: Pid<String>, value :: T) where T: Default do
  child report do
    start: fn -> spawn(reporter, owner, [value, T.default()]) end
    restart: temporary
  end
end

fn main() do
  let finish = fn keeper ->
    receive do
      text -> println(text)
    end
    Process.exit(keeper, "shutdown")
  end
  finish(spawn(Keeper, self(), 7))
  finish(spawn(Keeper, self(), true))
end
