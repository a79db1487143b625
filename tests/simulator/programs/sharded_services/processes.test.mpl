# The processes that a key starts: unlinked work, linked processes and `resume`.

from Machines import begin, duration, host, host_settings, idler, notes, observer
from Machines import on_web, outcome, replace, start

service Dice do
  fn init() = 0

  call Roll() :: Int do |rolls|
    (rolls + 1, rolls + 1)
  end

  cast Save(n :: Int) do |rolls|
    Timer.sleep(50)
    Sim.note("saved", "${n}")
    rolls
  end

  cast Jam() do |_rolls|
    panic("broken dice")
  end
end

supervisor Table do
  child dice do
    start: fn -> Dice.start() end
  end
end

fn think(ms :: Int) -> String do
  Timer.sleep(ms)
  "answer"
end

actor thinker(key :: Pid<String>, ms :: Int) do
  send(key, think(ms))
end

actor patient(key :: Pid<String>, ms :: Int) do
  receive do
    :stop -> ()
    after ms -> send(key, "waited")
  end
end

actor stubborn() do
  Process.trap_exit(true)
  while true do
    receive do
      _ -> Sim.note("ignored", "")
    end
  end
end

@sharded(role: "host") service Talk do
  fn init(_id :: Int) -> List<String> = []

  call Read() :: List<String> do |log|
    (log, log)
  end

  cast Ask(ms :: Int) do |log|
    spawn(thinker, self(), ms)
    log
  end

  cast Delegate(ms :: Int) do |log|
    let me = self()
    spawn(fn -> spawn(patient, me, ms) end)
    log
  end

  cast Remind() do |log|
    let me = self()
    spawn(fn -> Timer.send_after(me, 60000, "reminder") end)
    spawn(fn -> Timer.send_every(me, 50000, "tick") end)
    spawn(fn ->
      Timer.send_after(self(), 3000, "alarm")
      receive do
        text -> send(me, text)
      end
    end)
    log
  end

  cast StartJob(ms :: Int) do |log|
    let me = self()
    Job.async(fn -> send(me, "job ${think(ms)}") end)
    log
  end

  # The key always has an unfinished process from now on.
  cast Repeat(id :: Int) do |log|
    spawn(fn ->
      Timer.sleep(100)
      Talk.repeat(id, id)
      Timer.sleep(100)
    end)
    log
  end

  cast StartIdle() do |log|
    spawn(idler)
    Dice.start()
    log
  end

  receive do |log|
    text -> log.append(text)
  end
end

# The messages of this key include those of its monitors and links.
@sharded(role: "host") service Boss do
  fn init(_id :: Int) -> List<String> = []

  call Read() :: List<String> do |log|
    (log, log)
  end

  cast Hire(ms :: Int, reason :: String) do |log|
    let me = self()
    let worker = spawn(fn ->
      send(me, (:result, think(ms)))
      Process.exit(self(), reason)
    end)
    Process.monitor(worker)
    log
  end

  call Link(traps :: Bool) :: Pid do |log|
    Process.trap_exit(traps)
    (log, spawn_link(idler))
  end

  cast Flush() do |log|
    let dice = Dice.start()
    Process.link(dice)
    for n in 0..20 do
      Dice.save(dice, n)
    end
    log
  end

  cast StartLinked(ms :: Int) do |log|
    spawn_link(fn ->
      spawn_link(fn -> think(ms) end)
      think(ms)
    end)
    log
  end

  call LinkStubborn() :: Pid do |log|
    (log, spawn_link(stubborn))
  end

  call Me() :: Pid do |log|
    (log, self())
  end

  call LinkOn(node :: String) :: Pid do |log|
    (log, Node.spawn_link(node, idler))
  end

  cast Sleep(ms :: Int) do |log|
    Timer.sleep(ms)
    log
  end

  receive do |log|
    (:result, text) -> log.append(text)
    (:down, _, _, reason) -> log.append("down ${reason}")
    (:exit, _, reason) -> log.append("exit ${reason}")
  end
end

struct Match do
  dice :: Pid
  tree :: Pid
  turns :: Int = 0
  resumes :: Int = 0
end

fn linked_dice() do
  let dice = Dice.start()
  Process.link(dice)
  dice
end

fn is_down() = File.exists(Sim.shared("down"))

@sharded(role: "host") service Game do
  fn init(_id :: Int) = Match {
    dice: linked_dice(),
    tree: spawn_link(Table)
  }

  fn resume(game) do
    Sim.note("resume", "${Timer.now_ms()}")
    let dice = linked_dice()
    if is_down() do
      spawn(observer, dice)
      panic("broken resume")
    end
    %{game | dice: dice, tree: spawn_link(Table), resumes: game.resumes + 1}
  end

  # Returns the turns, the rolls of the current dice, and the runs of `resume`.
  call Play() :: (Int, Int, Int) do |game|
    (%{game | turns: game.turns + 1}, (game.turns + 1, Dice.roll(game.dice), game.resumes))
  end

  call Children() :: (Pid, Pid) do |game|
    (game, (game.dice, game.tree))
  end

  call Me() :: Pid do |game|
    (game, self())
  end

  call Jam(ms :: Int) :: Int do |game|
    Dice.jam(game.dice)
    Timer.sleep(ms)
    (%{game | turns: game.turns + 10}, notes("resume").length())
  end

  cast TrapExits() do |game|
    Process.trap_exit(true)
    game
  end

  receive do |game|
    (:exit, _, _) -> %{game | turns: game.turns + 100}
  end
end

fn gaps() -> List<Int> do
  let times = notes("resume").map(fn text -> text.to_int().unwrap() end)
  times.zip(times.drop(1)).map(fn ((earlier, later)) -> (later - earlier + 5) / 50 * 50 end)
end

fn break_resume(id :: Int) do
  Sim.allow_panic("broken")
  File.write(Sim.shared("down"), "").unwrap()
  Game.jam(id, 1)
end

fn repair() = File.delete(Sim.shared("down")).unwrap()

test("a stopping node waits for the processes and jobs of its keys, and their results follow") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Talk.ask(1, 1500)
      Talk.start_job(1, 2000)
      Talk.delegate(1, 2500)
    end)
    assert_eq(duration(fn -> replace("a", "b") end) / 500, 5)
    assert_eq(on_web(fn -> Talk.read(1) end), ["answer", "job answer", "waited"])
  end)
end

test("the one-shot timers of a key's workers survive the stop of their node") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Talk.remind(1) end)
    assert(duration(fn -> replace("a", "b") end) < 5000)
    Timer.sleep(50000)
    assert_eq(on_web(fn -> Talk.read(1) end), ["alarm"])
    Timer.sleep(10000)
    assert_eq(on_web(fn -> Talk.read(1) end), ["alarm", "reminder"])
  end)
end

test("the last host waits for earlier work, but not for linked processes or for new work") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      Talk.ask(1, 1500)
      Boss.start_linked(1, 3000)
      Talk.repeat(1, 1)
      (Talk.read(1), Boss.read(1))
    end)
    assert_eq(duration(fn -> Sim.stop("a") end) / 1000, 1)
  end)
end

test("a stopping node does not wait for an idle service or a receive without a timeout") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Talk.start_idle(1) end)
    Sim.on("a", fn ->
      spawn(fn -> think(1000000) end)
      Timer.sleep(10)
    end).unwrap()
    assert(duration(fn -> replace("a", "b") end) < 1000)
  end)
end

test("a stopping node waits for work until 80 % of its timeout, after its keys have moved") do
  Sim.run(fn ->
    Sim.start("a", host_settings().put("MESH_SHUTDOWN_TIMEOUT_MS", "2500"), Node.start_from_env)
    start(["b"])
    on_web(fn -> (0..8).to_list().map(fn id -> Talk.ask(id, 1000000) end) end)
    Timer.sleep(50)
    let stop = Job.async(fn -> duration(fn -> Sim.stop("a") end) end)
    Timer.sleep(500)
    assert_eq(
      Sim.on("b", fn -> Process.list().count(fn pid -> "${pid}".contains("Talk") end) end),
      Ok(8)
    )
    assert_eq(outcome(stop) / 250, 8)
  end)
end

test("the monitor of a worker keeps its reason, and fires after the worker's result") do
  Sim.run(fn ->
    start(["a"])
    # The workers exit before, during and after the moves. The odd keys are busy meanwhile.
    on_web(fn ->
      for id in 0..24 do
        Boss.hire(id, [0, 490, 500, 503, 506, 510, 515, 520, 550, 700, 900, 1500][id / 2], "done")
        Boss.sleep(id, id % 2 * 800)
      end
    end)
    replace("a", "b")
    assert_eq(on_web(fn -> (0..24).to_list().map(Boss.read).uniq() end), [["answer", "down done"]])
  end)
end

test("a linked process stops when its key moves or stops, and the key gets no exit") do
  Sim.run(fn ->
    start(["a"])
    spawn(fn ->
      Timer.sleep(200)
      host("b")
    end)
    on_web(fn ->
      let linked = (0..8).to_list().map(fn id -> Boss.link(id, id % 2 == 0) end)
      Timer.sleep(1500)
      let stayed = (0..8).to_list().map(fn id -> Node.of(Boss.me(id)) == "a@a:4370" end)
      assert_eq((linked.map(Process.alive), stayed.uniq().length()), (stayed, 2))
      for id in 0..8 do
        assert_eq(Boss.read(id), [])
        Service.stop(Boss.me(id))
      end
      assert_eq(linked.map(Process.alive).uniq(), [false])
    end)
  end)
end

test("on another node, a key can be linked only with a process that it has spawned with a link") do
  Sim.run(fn ->
    Sim.allow_panic("Use `Process.monitor`")
    start(["a"])
    let pid = on_web(fn -> Boss.me(1) end)
    assert("${Sim.on("web", fn -> Process.link(pid) end)}".contains("Use `Process.monitor`"))
    on_web(fn ->
      Process.exit(Boss.link_on(1, Node.self()), "broken")
      spawn(observer, Boss.link_on(1, Node.self()))
      Timer.sleep(10)
    end)
    replace("a", "b")
    assert_eq(on_web(fn -> (Boss.me(1), Boss.read(1)) end), (pid, []))
    assert_eq(notes("down"), ["shutdown"])
  end)
end

test("a linked service handles its queued casts before its key moves") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> Boss.flush(1) end)
    replace("a", "b")
    assert_eq(notes("saved").length(), 20)
  end)
end

test("a linked process that traps the signal to stop is killed after 5 s") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn ->
      spawn(observer, Boss.link_stubborn(1))
      Timer.sleep(10)
    end)
    assert_eq(duration(fn -> replace("a", "b") end) / 1000, 5)
    assert_eq((notes("ignored"), notes("down")), ([""], ["killed"]))
  end)
end

test("without resume, the crash of a linked process is logged, and nothing else stops") do
  Sim.run(fn ->
    let (me, first, second) = (Boss.me(1), Boss.link(1, false), Boss.link(1, false))
    Process.exit(first, "broken")
    Timer.sleep(10)
    assert_eq((Boss.me(1), Boss.read(1), Process.alive(second)), (me, [], true))
  end)
end

test("resume starts the linked processes after each move, before any request") do
  Sim.run(fn ->
    start(["a"])
    assert_eq(on_web(fn -> [Game.play(1), Game.play(1)] end), [(1, 1, 0), (2, 2, 0)])
    replace("a", "b")
    assert_eq(notes("resume").length(), 1)
    replace("b", "c")
    assert_eq(on_web(fn -> Game.play(1) end), (3, 1, 2))
  end)
end

test("after a linked process has crashed, the others stop, and resume runs between two handlers") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    let (_, table) = Game.children(1)
    let breaking = Job.async(fn -> Game.jam(1, 100) end)
    Timer.sleep(10)
    assert_eq((Game.play(1), outcome(breaking)), ((11, 1, 1), 0))
    assert_eq(Process.alive(table), false)
  end)
end

test("resume does not run after a normal exit, or in a key that traps exits") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    let (dice, _) = Game.children(1)
    Service.stop(dice)
    Game.trap_exits(2)
    Game.jam(2, 10)
    Timer.sleep(100)
    assert_eq(notes("resume"), [])
  end)
end

test("a key still traps exits after a move") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    start(["a"])
    on_web(fn -> Game.trap_exits(1) end)
    replace("a", "b")
    assert_eq(on_web(fn -> (Game.jam(1, 10), Game.jam(1, 10)) end), (1, 1))
  end)
end

test("a failing resume waits from 100 ms to 5 s, and its requests wait with it") do
  Sim.run(fn ->
    Game.play(1)
    break_resume(1)
    let waiting = Job.async(fn -> Game.play(1, timeout: 60000) end)
    Timer.sleep(12000)
    repair()
    assert_eq(outcome(waiting), (12, 1, 1))
    assert_eq(gaps(), [100, 200, 400, 800, 1600, 3200, 5000, 5000])
    # The processes that the failed runs have linked are stopped.
    assert_eq(notes("down").length(), 8)
  end)
end

test("repeated crashes of a linked process delay resume, until 10 s pass without one") do
  Sim.run(fn ->
    Sim.allow_panic("broken")
    let crash = fn -> duration(fn -> (Game.jam(1, 1), Game.play(1)) end) / 50 * 50 end
    assert_eq([crash(), crash(), crash()], [0, 100, 200])
    Timer.sleep(9000)
    assert_eq(crash(), 400)
    Timer.sleep(10000)
    assert_eq([crash(), crash()], [0, 100])
  end)
end

test("a key whose resume keeps failing moves with its state and its requests") do
  Sim.run(fn ->
    start(["a"])
    on_web(fn -> break_resume(1) end)
    let waiting = begin(fn -> Game.play(1, timeout: 60000) end)
    Timer.sleep(3200)
    assert(duration(fn -> replace("a", "b") end) < 1000)
    repair()
    assert_eq(outcome(waiting), Ok((11, 1, 1)))
  end)
end

test("a key whose resume keeps failing can be stopped") do
  Sim.run(fn ->
    let pid = Game.me(1)
    break_resume(1)
    Timer.sleep(3200)
    assert(duration(fn -> Service.stop(pid) end) < 100)
    assert_eq(Game.keys(), [])
  end)
end
