# A reader of a stream ends with the exact values, whatever happens to the nodes and the store.

let nodes = ["a", "b"]

fn numbers() -> Stream<Int> = Stream.of("numbers")

@python("emitting.emit") fn emit_from_python(stream :: Stream<Int>, number :: Int)

@step fn count(first :: Int) do
  for number in first..first + 8 do
    if number % 2 == 0 do
      Workflow.emit(numbers(), number)
    else
      emit_from_python(numbers(), number)
    end
    Timer.sleep(40)
  end
end

@workflow fn counting(first :: Int) -> () do
  Workflow.emit(numbers(), first)
  count(first + 1)
  Workflow.emit(numbers(), first + 9)
  Workflow.sleep(500)
  if first < 90 do
    counting(first + 10)
  end
end

fn follow(values :: List<Int>, offset :: Int) -> List<Int> do
  case Workflow.read(Workflow.handle("run", counting), numbers(), offset, 5000).next() do
    Some(Ok((next, Emitted(value)))) -> follow(values.append(value), next)
    Some(Ok((next, Reset(void)))) -> follow(values.take(values.length() - void), next)
    Some(Err(Timeout)) -> follow(values, offset)
    Some(Err(error)) -> panic("${error}")
    None -> values
  end
end

fn node() do
  Node.start_from_env().unwrap()
  while Service.attempt(fn -> Workflow.start("run", counting, 0) end).is_err() do
    Timer.sleep(100)
  end
  Sim.note("read", "${follow([], 0)}")
  Timer.sleep(3600000)
end

test("readers end with the exact values under random faults") do
  Sim.run(3, fn ->
    Sim.at("after commit counting.emit", fn name ->
      Sim.crash(name)
      Sim.restart(name)
    end)
    for name in nodes do
      Sim.start(name, node)
    end
    Sim.chaos(10000)
    Sim.eventually("a reader finishes", 300000, fn -> not Sim.notes("read").is_empty() end)
    assert_eq(Sim.notes("read").values().uniq(), ["${(0..100).to_list()}"])
  end)
end
