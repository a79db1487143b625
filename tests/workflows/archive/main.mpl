# Runs with large arguments, step results, signals and results, beside small entity calls.

@python("probes.document", :here) fn document(name :: String, size :: Int) -> Bytes

@python("probes.digest", :here) fn digest(data :: Bytes) -> String

@python("probes.report", :here) fn report(name :: String) -> String

@step @python("probes.mirror", :worker) fn mirror(data :: Bytes) -> Bytes

@step @python("probes.splice", :worker) fn splice(first :: Bytes, second :: Bytes) -> Bytes

@step fn measure(data :: Bytes) -> Int = Bytes.length(data)

let attachment :: Signal<Bytes> = Signal.of("attachment")

@workflow fn archive(data :: Bytes) -> Bytes do
  for _ in 0..5 do
    measure(data)
  end
  let mirrored = mirror(data)
  splice(mirrored, Workflow.receive(attachment, :infinity).unwrap())
end

@entity service Counter do
  fn init(_key :: Int) = 0

  call Add() :: Int do |count|
    (count + 1, count + 1)
  end
end

# Return the milliseconds of each call. A call that fails makes the command fail.
fn call_until(stop_file :: String, durations :: List<Int>) -> List<Int> do
  let began = DateTime.to_unix_ms(DateTime.utc_now())
  Counter.add(Random.int(0..50))
  let all = List.append(durations, DateTime.to_unix_ms(DateTime.utc_now()) - began)
  Timer.sleep(10)
  if File.exists(stop_file) do
    all
  else
    call_until(stop_file, all)
  end
end

fn run(words :: List<String>) -> String do
  case words do
    ["report", name] -> report(name)
    ["call", stop_file] -> "${call_until(stop_file, [])}"
    ["start", id, size] -> do
      Workflow.start(id, archive, document(id, size.to_int().unwrap()))
      id
    end
    ["signal", id, size] -> do
      let data = document("${id} attachment", size.to_int().unwrap())
      Workflow.signal(Workflow.handle(id, archive), attachment, data)
      id
    end
    ["await", id] -> digest(Workflow.await(Workflow.handle(id, archive), 180000).unwrap())
    _ -> panic("unknown command")
  end
end

actor command(line :: String) do
  let words = line.split(" ")
  case Job.await(Job.async(fn -> run(words.drop(1)) end)) do
    Ok(result) -> println("${words[0]} ok ${result}")
    Err(text) -> println("${words[0]} failed ${text}")
  end
end

fn main() do
  if Node.start(Env.get("NODE", ""), "a cookie for tests") != 0 do
    panic("cannot start the node")
  end
  for line in IO.lines() do
    spawn(command, line)
  end
end
