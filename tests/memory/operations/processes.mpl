from Support import Echo, confirm, confirmed, crash, delivered, echo, exited, hang, late, long, release, sink

@python("builtins.str") fn in_thread(text :: String) -> String
@python("builtins.int") fn parse_in_thread(text :: String) -> Int ! String
@python("operator.call") fn call_back(function :: Fun(String) -> String, text :: String) -> String

type Edit do
  Replace(String)
  Clear
end

actor editor(size :: Int) do
  receive do
    Replace(text) ->
      let upper = text.to_upper()
      confirm()
      editor(upper.length())
    Clear -> editor(0)
    after long() -> editor(size)
  end
end

actor indexer(sizes :: Map<Int, Int>) do
  receive do
    text ->
      let words = for word in String.split(text, " ") do
        word.to_upper()
      end
      let job = Job.async(fn -> words.map(fn word -> word <> text end) end)
      let size = case (Job.await(job), %{1 => text}.find(1)) do
        (Ok([first]), Some(copy)) when first != copy -> first.length()
        (Err(other), _) | (_, Some(other)) -> other.length()
        _ -> 0
      end
      for word in words do
        Timer.sleep(word.length() % 2)
      end
      confirm()
      indexer(sizes.put(size, Some(text <> "!").map(fn last -> last.length() end).unwrap_or(0)))
  end
end

actor loader(document :: String) do
  sink(document.to_upper())
end

actor opened(document :: String) do
  receive do
    text -> closed(String.length(text) + document.length())
  end
end

actor closed(size :: Int) do
  confirm()
  receive do
    text -> opened("${size}" <> text)
  end
end

actor tidy(document :: String) do
  hang(document)
  terminate do
    let _ = echo(document)
  end
end

actor watcher(target :: Pid, document :: String) do
  Process.demonitor(Process.monitor(target, document))
  Process.monitor(target, document)
  Process.exit(target, "kill")
  sink("")
end

actor mirror() do
  receive do
    (text, reply) -> send(reply, text)
  end
  mirror()
end

service Later do
  call Repeat(text :: String) :: String do |state, reply|
    send(reply, text)
    state
  end

  call Ignore(_text :: String) :: String do |state, _reply|
    state
  end
end

service Keeper do
  fn init(text :: String, fails :: Bool) do
    Timer.sleep(1)
    if fails do
      crash(text)
    end
    text
  end

  call Clear() :: Bool do |_|
    ("", true)
  end

  terminate do |text|
    let _ = echo(text)
  end
end

supervisor Workers do
  strategy: simple_one_for_one
  max_restarts: 1
  max_seconds: 3600
  child worker do
    restart: transient
  end
end

fn spin(text :: String, 0) = text
fn spin(text :: String, rounds) = spin(text, rounds - 1)

fn killed(pid :: Pid) -> Bool do
  Process.exit(pid, "kill")
  exited(pid)
end

fn fails<T>(function :: Fun() -> T) = Job.await(Job.async(function)).is_err()

pub fn run(name :: String, payload :: String) -> Bool do
  case name do
    "first arguments" -> delivered(spawn(sink, payload), "a")
    "first arguments with a link" -> delivered(Process.spawn_link(sink, payload), "a")
    "actor becomes another" -> delivered(spawn(loader, payload), "a")
    "actors alternate" -> delivered(spawn(opened, payload), payload)
    "last message" -> delivered(spawn(sink, ""), payload)
    "last selected message" ->
      send(spawn(editor, 0), Replace(payload))
      confirmed()
    "values computed from the last message" -> delivered(spawn(indexer, %{}), payload)
    "process returns" -> exited(spawn(fn -> echo(payload) end))
    "process crashes" -> exited(spawn(fn -> crash(payload) end))
    "process crashes after a wait" -> fails(fn -> crash(Echo.sleep(Echo.start(""), payload)) end)
    "panic message" -> fails(fn -> panic(payload) end)
    "process is killed before its start" -> killed(spawn(sink, payload))
    "process is killed" ->
      let pid = spawn(fn -> hang(payload) end)
      confirmed() and killed(pid)
    "exit reason and terminate clause" ->
      let pid = spawn(tidy, payload)
      confirmed()
      Process.exit(pid, payload)
      exited(pid)
    "inspected process" ->
      let pid = spawn(sink, payload)
      Timer.sleep(1)
      Process.info(pid)
      delivered(pid, "a")
    "bounded mailbox" ->
      let pid = spawn(sink, "")
      Process.limit(pid, 1)
      delivered(pid, payload) and killed(pid)
    "monitor message" ->
      spawn(watcher, spawn(sink, ""), payload)
      confirmed()
    "inline call" -> Echo.inline(Echo.start(payload), payload) == payload
    "call" -> Echo.sleep(Echo.start(""), payload) == payload
    "call in a callback" ->
      let pid = Echo.start("")
      Iter.from([payload]).map(fn text -> Echo.sleep(pid, text) end).count() == 1
    "failed call in a callback" -> fails(fn ->
      Iter.from([payload]).map(fn text -> Echo.crash(Echo.start(""), text) end).count()
    end)
    "process is killed in a callback" ->
      let pid = spawn(fn -> Iter.from([payload]).map(hang).count() end)
      confirmed() and killed(pid)
    "call with a timeout" -> Echo.sleep(Echo.start(""), payload, timeout: long()) == payload
    "call times out" -> Service.attempt(fn -> Echo.late(Echo.start(""), payload, timeout: 1) end)
      .is_err()
      and release()
    "call reaches the default timeout" -> Service.attempt(fn ->
      Echo.late(Echo.start(""), payload)
    end).is_err()
      and release()
    "later reply" -> Later.repeat(Later.start(), payload) == payload
    "later reply times out" -> fails(fn -> Later.ignore(Later.start(), payload, timeout: 1) end)
    "ask" -> Process.ask(spawn(mirror), fn reply -> (payload, reply) end, timeout: long())
      == payload
    "ask fails" -> fails(fn ->
      Process.ask(Process.whereis("none"), fn reply -> (payload, reply) end) == payload
    end)
    "call crashes" -> Service.attempt(fn -> Echo.crash(Echo.start(""), payload) end).is_err()
    "inline call crashes" ->
      let pid = Echo.start("")
      Echo.sleep(pid, "")
      Service.attempt(fn -> Echo.crash(pid, payload) end).is_err()
    "cast" ->
      Echo.note(Echo.start(""), payload)
      confirmed()
    "message to a service" -> delivered(Echo.start(""), payload)
    "first state" -> Keeper.clear(Keeper.start(payload, false))
    "init crashes" -> fails(fn -> Keeper.start(payload, true) end)
    "service stops" -> Service.stop(Keeper.start(payload, false)) == ()
    "service stops with a timeout" -> Service.stop(Keeper.start(payload, false), long()) == ()
    "child is stopped" ->
      let workers = spawn(Workers)
      Supervisor.stop_child(
        workers,
        Supervisor.start_child(workers, fn -> spawn(sink, payload) end)
      ) == 0
    "child returns" -> exited(
      Supervisor.start_child(spawn(Workers), fn -> spawn(fn -> echo(payload) end) end)
    )
    "child fails to start" -> exited(
      Supervisor.start_child(spawn(Workers), fn -> spawn(sink, crash(payload)) end)
    )
    "supervisor gives up" ->
      let workers = spawn(Workers)
      Supervisor.start_child(workers, fn -> spawn(fn -> crash(payload) end) end)
      exited(workers)
    "job" -> Job.await_timeout(Job.async(fn -> payload end), long()) == Ok(payload)
    "job crashes" -> fails(fn -> crash(payload) end)
    "job times out" -> Job.await_timeout(Job.async(fn -> late(payload) end), 1).is_err()
      and release()
    "job map" -> Job.map([payload], echo) == [Ok(payload)]
    "job map crashes" -> Job.map([payload], crash) == [Err("planned")]
    "job map in workers" -> Job.map((0..6).to_list(), fn _ -> spin(payload, 400000) end).length()
      == 6
    "job chunks" -> Job.map_chunks([payload], fn texts -> texts end) == Ok([payload])
    "job chunks crash" -> Job.map_chunks([payload], fn texts -> texts.map(crash) end).is_err()
    "batch" -> Iter.batch([payload], 1).collect() == [[payload]]
    "batch is dropped" -> Iter.iterate(payload, echo).batch(1).next().is_some()
    "batch crashes" -> fails(fn -> Iter.map([payload], crash).batch(1).count() end)
    "timer fires" ->
      Timer.send_after(spawn(sink, ""), 1, payload)
      confirmed()
    "delayed function runs" ->
      let pid = spawn(sink, "")
      Timer.apply_after(1, fn -> send(pid, payload) end)
      confirmed()
    "timer is cancelled" -> Timer.cancel(Timer.start(spawn(sink, ""), long(), payload))
    "interval is cancelled" -> Timer.cancel(Timer.send_every(spawn(sink, ""), long(), payload))
    "receiver of an interval exits" ->
      let pid = spawn(sink, "")
      Timer.send_every(pid, long(), payload)
      killed(pid)
    "thread" -> Job.await(Job.async(fn -> in_thread(payload) end)) == Ok(payload)
    "callback from a thread crashes" -> fails(fn -> call_back(crash, payload) end)
    "file" -> File.write("file", payload).is_ok() and File.read("file") == Ok(payload)
    "file fails" -> File.write("absent/file", payload).is_err()
    "statement fails" ->
      let database = Sqlite.open("data.db").unwrap()
      let result = Sqlite.execute(database, "SELECT absent(?)", [payload])
      Sqlite.close(database)
      result.is_err()
    "thread raises" -> fails(fn -> parse_in_thread(payload).unwrap() end)
    _ -> false
  end
end
