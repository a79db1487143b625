@sharded service Tally do
  fn init(_key :: Int) -> List<Int> = []

  call Add(number :: Int) :: List<Int> do |numbers|
    (numbers.append(number), numbers.append(number))
  end

  cast Push(number :: Int) do |numbers|
    numbers.append(number)
  end

  call Host() :: String do |numbers|
    (numbers, Node.self())
  end

  call Wait() :: Int do |numbers|
    Sim.note("waiting", "")
    Timer.sleep(1000)
    (numbers, 0)
  end

  cast Fail() do |_numbers|
    panic("broken")
  end
end
