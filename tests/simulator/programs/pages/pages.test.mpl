from Diary import Diary

let machines = ["a", "b", "c"]

fn any_machine() = machines.get(Random.int(0..3))

actor writer(key :: Int) do
  while true do
    case Sim.on(any_machine(), fn -> Diary.write(key) end) do
      Ok((count, notes)) ->
        assert(count > 0)
        Sim.note("write", "${count} ${notes}")
      Err(_) -> ()
    end
    if Random.int(0..10) == 0 do
      assert(
        Sim.on(any_machine(), fn -> Service.attempt(fn -> Diary.fail(key) end) end) != Ok(Ok(0))
      )
    end
    Timer.sleep(Random.int(0..2000))
  end
end

# The acknowledged writes in the order of their counts, each with the notes that it has seen.
fn writes() -> List<(Int, Int)> do
  let pairs = for (_machine, text) in Sim.history("write") do
    let numbers = text.split(" ").map(fn word -> word.to_int().unwrap() end)
    (numbers.get(0), numbers.get(1))
  end
  pairs.sort_by(fn ((count, _notes)) -> count end)
end

fn ascends(numbers :: List<Int>) = numbers.zip(numbers.drop(1)).all(fn ((a, b)) -> a < b end)

fn await_write() do
  let before = writes().length()
  Sim.eventually("the diary grows", 60000, fn -> writes().length() > before end)
end

test("a large state is exact after faults, a deployment and a rollback") do
  Sim.run(fn ->
    let builds = [Sim.build("."), Sim.build(".annotated")]
    for name in machines do
      Sim.start(name, builds.get(Random.int(0..2)))
    end
    Timer.sleep(3000)
    let key = if Random.int(0..5) == 0 do
      1
    else
      0
    end
    spawn(writer, key)
    spawn(writer, key)
    Sim.always("no write is lost or repeated", fn ->
      ascends(writes().map(fn ((count, _notes)) -> count end))
    end)
    Sim.always("no note is lost", fn ->
      ascends(writes().map(fn ((_count, notes)) -> notes end).filter(fn notes -> notes >= 0 end))
    end)
    await_write()
    let event = ["before", "after"].get(Random.int(0..2)) <> " commit Diary.write"
    Sim.at(event, 1, 5000, Sim.crash)
    await_write()
    Timer.sleep(2000)
    Sim.outage(machines)
    Timer.sleep(Random.int(0..3000))
    Sim.heal()
    Sim.chaos(5000)
    await_write()
    for build in [1, 0] do
      Sim.rolling_deploy(machines, builds.get(build))
      await_write()
    end
  end)
end
