# Performs the script of the current seed. `scripts.py` describes the steps.
import Keys
from Keys import Request

struct Step do
  verb :: String
  names :: List<String>
  number :: Int
  environment :: Map<String, String>
  requests :: List<Request>
end deriving(Json)

struct Script do
  steps :: List<Step>
end deriving(Json)

@python("knobs.seed") fn seed() -> Int

@python("knobs.set_keys_per_step") fn set_keys_per_step(count :: Int) -> ()

@python("knobs.is_moving") fn is_moving() -> Bool

@python("knobs.cut_at_move") fn cut_at_move(source :: String, target :: String) -> ()

@python("knobs.trim_trace") fn trim_trace() -> ()

fn build(number :: Int) = case number do
  2 -> Sim.build(".second")
  3 -> Sim.build(".third")
  4 -> Sim.build(".fourth")
  _ -> Keys.boot
end

fn live() = Sim.notes("up").keys()

fn wait_until(what :: String, ms :: Int, step :: Int, condition :: () -> Bool) do
  if not condition() do
    if ms <= 0 do
      panic("timed out waiting until ${what}")
    end
    Timer.sleep(step)
    wait_until(what, ms - step, step, condition)
  end
end

fn await_move(ms :: Int) do
  if is_moving() do
    Sim.note("moving", "")
  else if ms > 0 do
    Timer.sleep(1)
    await_move(ms - 1)
  end
end

fn is_connected(count :: Int) =
  live().length() == count
    and live().all(fn name -> Sim.on(name, fn -> Node.list().length() end) == Ok(count - 1) end)

fn census() do
  Sim.note("census", "")
  for name in live() do
    Sim.on(name, Keys.report).unwrap()
  end
  Sim.on(live().get(0), Keys.note_keys).unwrap()
  Timer.sleep(5)
  Sim.note("counted", "")
end

fn in_background(step :: Step) do
  let name = step.names.get(0)
  let requests = step.requests
  case step.verb do
    "stop" -> Sim.stop(name)
    "deploy" -> Sim.deploy(name, build(step.number))
    _ ->
      let _ = Sim.on(name, fn -> Keys.send_all(requests) end)
      ()
  end
end

fn perform(step :: Step) do
  let name = step.names.join("")
  case step.verb do
    "keys_per_step" -> set_keys_per_step(step.number)
    "load" ->
      let _ = build(step.number)
      ()
    "sleep" -> Timer.sleep(step.number)
    "start" -> Sim.start(name, step.environment, build(step.number))
    "crash" -> Sim.crash(name)
    "restart" -> Sim.restart(name)
    "pause" -> Sim.pause(name)
    "resume" -> Sim.resume(name)
    "partition" -> Sim.partition(step.names)
    "cut" -> Sim.cut(step.names.get(0), step.names.get(1))
    "cut_at_move" -> cut_at_move(step.names.get(0), step.names.get(1))
    "reset" -> Sim.reset(step.names.get(0), step.names.get(1))
    "heal" -> Sim.heal()
    "await_members" -> wait_until("all connect", 60000, 250, fn -> is_connected(step.number) end)
    "await_move" -> await_move(step.number)
    "census" -> census()
    verb -> panic("unknown step ${verb}")
  end
end

test("script") do
  Sim.run(fn ->
    Sim.allow_panic("planned panic")
    let text = File.read("${Env.folder()}/scripts/${seed()}.json").unwrap()
    Script.from_json(text).unwrap().steps.reduce([], fn jobs, step ->
      case step.verb do
        "send" when not live().contains(step.names.get(0)) -> jobs
        "stop" | "deploy" | "send" | "send_early" -> jobs.append(
          Job.async(fn -> in_background(step) end)
        )
        "await_jobs" ->
          for job in jobs do
            Job.await(job).unwrap()
          end
          []
        _ ->
          perform(step)
          jobs
      end
    end)
    # The machines would otherwise run on for 10 seconds.
    for name in live() do
      Sim.crash(name)
    end
    if not File.exists("${Env.folder()}/full-traces") do
      trim_trace()
    end
  end)
end
