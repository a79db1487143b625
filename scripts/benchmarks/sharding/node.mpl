# A node in `bench sharding`. It reads one command from each line of its input, and prints each
# result as JSON. Times are in seconds, on a clock that all OS processes share.

@python("time.monotonic", :here) fn now() -> Float
@python("time.process_time", :here) fn cpu_time() -> Float
@python("scripts.benchmarks.memory.resident") fn resident() -> Int
@python("scripts.benchmarks.sharding.counters.process_count") fn process_count() -> Int
@python("scripts.benchmarks.sharding.counters.key_count") fn key_count() -> Int

struct Usage do
  at :: Float
  cpu :: Float
  memory :: Int
  processes :: Int
  keys :: Int
end deriving(Json)

struct Sample do
  at :: Float
  latency :: Float
  is_ok :: Bool
end deriving(Json)

struct Account do
  owner :: String
  balance :: Int
  deposits :: Int
end

fn open(owner :: String) = Account {
  owner,
  balance: 0,
  deposits: 0
}

fn credit(account :: Account, amount :: Int) -> (Account, Int) do
  let balance = account.balance + amount
  (%{account | balance, deposits: account.deposits + 1}, balance)
end

@sharded(role: "host") service Sharded do
  fn init(owner :: String) = open(owner)

  call Deposit(amount :: Int) :: Int do |account|
    credit(account, amount)
  end
end

service Plain do
  fn init(owner :: String) = open(owner)

  call Deposit(amount :: Int) :: Int do |account|
    credit(account, amount)
  end
end

struct Booking do
  note :: String
  amount :: Int
end

# The bookings take about 130 KB on the wire. Their notes have 20 to 64 characters.
fn bookings(owner :: String) = for number in 0..1600 do
  let text = Crypto.sha256("${owner} ${number}")
  Booking {
    note: text.slice(0, Random.int(20..65)),
    amount: Random.int(1..100000)
  }
end

@sharded(role: "host") service Large do
  fn init(owner :: String) = (open(owner), bookings(owner))

  call Deposit(amount :: Int) :: Int do |state|
    let (account, history) = state
    let (credited, balance) = credit(account, amount)
    ((credited, history), balance)
  end
end

# The targets of `time_local` only add a number, because more work would flatter the ratios.
@sharded(role: "host") service Keyed do
  fn init(_name :: String) = 0

  call Add(amount :: Int) :: Int do |sum|
    (sum + amount, sum)
  end
end

service Inline do
  fn init() = 0

  call Add(amount :: Int) :: Int do |sum|
    (sum + amount, sum)
  end
end

service Queued do
  fn init() = 0

  # The loop keeps the handler from running in its caller.
  call Add(amount :: Int) :: Int do |sum|
    for _ in 0..1 do
      ()
    end
    (sum + amount, sum)
  end
end

service Later do
  fn init() = 0

  call Add(amount :: Int) :: Int do |sum, reply|
    send(reply, sum)
    sum + amount
  end
end

type Order do
  Add(Int, Pid<Int>)
  Increase(Int)
end

fn adder(sum :: Int) do
  receive do
    Add(amount, reply) ->
      send(reply, sum)
      adder(sum + amount)
    Increase(amount) -> adder(sum + amount)
  end
end

# A key has 12 to 24 pseudorandom characters. Every node can compute it from its number.
fn key(number :: Int) -> String = Crypto.sha256("${number}").slice(0, 12 + number % 13)

fn keys(count :: Int) -> List<String> = Range.to_list(0..count).map(key)

# Each account gets a balance of its own, which it would lose in a restart.
fn fill_plain(number :: Int) = Plain.deposit(Plain.start(key(number)), number + 1) == number + 1

fn filling(deposit) = fn number -> deposit(key(number), number + 1) == number + 1 end

fn auditing(deposit) = fn number -> deposit(key(number), 0) == number + 1 end

# The first calls of 512 jobs wait for the creation of all their states.
fn deposit_large(owner :: String, amount :: Int) = Large.deposit(owner, amount, timeout: 120000)

# Divide the numbers below `count` among 512 jobs, and return how many of them satisfy `test`.
fn count_where(count :: Int, test) -> Int do
  let counts = Job.map(Range.to_list(0..512), fn job ->
    List.length(for at in 0..((count - job + 511) / 512) when test(at * 512 + job) do
      true
    end)
  end)
  List.sum(counts.map(Result.unwrap))
end

# Return the duration and this node's CPU time. Targets and amounts are drawn before the clock starts.
fn time_calls(targets, callers :: Int, count :: Int, deposit) -> List<Float> do
  let plans = for _ in 0..callers do
    plan_for(targets, count / callers)
  end
  let started = now()
  let used = cpu_time()
  let results = Job.map(plans, fn plan ->
    List.sum(for (target, amount) in plan do
      deposit(target, amount)
    end)
  end)
  results.map(Result.unwrap)
  [now() - started, cpu_time() - used]
end

fn plan_for(targets, count :: Int) = for _ in 0..count do
  (Random.pick(targets).unwrap(), Random.int(1..100000))
end

fn cpu_of(work) -> Float do
  let used = cpu_time()
  work()
  cpu_time() - used
end

# Return the CPU time of `count` local operations on random ones of `size` targets. Each kind has its
# own loop, because the call of a function value would add the same cost to both sides of a ratio.
fn time_local(kind :: String, size :: Int, count :: Int) -> Float do
  let names = keys(size)
  case kind do
    "key" ->
      let plan = plan_for(names, count)
      names.map(fn name -> Keyed.add(name, 0) end)
      cpu_of(fn ->
        for (name, amount) in plan do
          Keyed.add(name, amount)
        end
      end)
    "plain" -> with_started(names.map(fn _ -> Inline.start() end), count, fn plan ->
      for (pid, amount) in plan do
        Inline.add(pid, amount)
      end
    end)
    "queued" -> with_started(names.map(fn _ -> Queued.start() end), count, fn plan ->
      for (pid, amount) in plan do
        Queued.add(pid, amount)
      end
    end)
    "later" -> with_started(names.map(fn _ -> Later.start() end), count, fn plan ->
      for (pid, amount) in plan do
        Later.add(pid, amount)
      end
    end)
    "ask" -> with_started(names.map(fn _ -> spawn(adder, 0) end), count, fn plan ->
      for (pid, amount) in plan do
        Process.ask(pid, fn reply -> Add(amount, reply) end)
      end
    end)
    "send" ->
      let pids = names.map(fn _ -> spawn(adder, 0) end)
      with_started(pids, count, fn plan ->
        for (pid, amount) in plan do
          send(pid, Increase(amount))
        end
        # The time includes the receipt of the messages.
        pids.map(fn pid -> Process.ask(pid, fn reply -> Add(0, reply) end) end)
      end)
    _ -> panic("unknown operation: ${kind}")
  end
end

# Return the CPU time of `work` for a plan of `count` operations, and stop the processes.
fn with_started(pids, count :: Int, work) -> Float do
  let plan = plan_for(pids, count)
  let seconds = cpu_of(fn -> work(plan) end)
  pids.map(fn pid -> Process.exit(pid, "shutdown") end)
  seconds
end

# Call a random key without changing its balance.
fn sample(count :: Int, deposit) -> Sample do
  let target = key(Random.int(0..count))
  let started = now()
  let result = Service.attempt(fn -> deposit(target, 0) end)
  Sample {
    at: started,
    latency: now() - started,
    is_ok: result.is_ok()
  }
end

fn samples(count :: Int, callers :: Int, calls :: Int) do
  let results = Job.map(Range.to_list(0..callers), fn _ ->
    for _ in 0..(calls / callers) do
      sample(count, Sharded.deposit)
    end
  end)
  results.flat_map(Result.unwrap)
end

# Start a call every 2 ms until `signal` exits. Callers that waited for their previous reply would
# make few calls during a stall, which would hide it from the percentiles.
fn probe(count :: Int, deposit, signal, jobs) do
  if Process.alive(signal) do
    Timer.sleep(2)
    probe(count, deposit, signal, jobs.append(Job.async(fn -> sample(count, deposit) end)))
  else
    jobs.map(fn job -> Job.await(job).unwrap() end)
  end
end

fn answer(values) = println(Json.encode(values))

fn answer_usage() = answer(Usage {
  at: now(),
  cpu: cpu_time(),
  memory: resident(),
  processes: process_count(),
  keys: key_count()
})

fn answer_probes(count :: Int, deposit) do
  let signal = Job.async(fn -> IO.next_line() end)
  answer_usage()
  answer(probe(count, deposit, signal, []))
end

fn run(command :: String, numbers :: List<Int>, pids :: List<Pid<Plain>>) do
  case (command, numbers) do
    ("usage", []) -> answer_usage()
    ("plain", [count, callers, calls]) -> answer(
      time_calls(pids.take(count), callers, calls, Plain.deposit)
    )
    ("sharded", [count, callers, calls]) -> answer(
      time_calls(keys(count), callers, calls, Sharded.deposit)
    )
    ("fill-plain", [count]) -> answer([count_where(count, fill_plain)])
    ("fill-sharded", [count]) -> answer([count_where(count, filling(Sharded.deposit))])
    ("fill-large", [count]) -> answer([count_where(count, filling(deposit_large))])
    ("audit-sharded", [count]) -> answer([count_where(count, auditing(Sharded.deposit))])
    ("audit-large", [count]) -> answer([count_where(count, auditing(Large.deposit))])
    ("sample", [count, callers, calls]) -> answer(samples(count, callers, calls))
    ("probe-sharded", [count]) -> answer_probes(count, Sharded.deposit)
    ("probe-large", [count]) -> answer_probes(count, Large.deposit)
    _ -> panic("unknown command: ${command}")
  end
end

fn serve(pids :: List<Pid<Plain>>) do
  case IO.next_line().unwrap_or("").split(" ") do
    ["start-plain", host, count] -> do
      let size = count.to_int().unwrap()
      let started = Node.call(host, fn -> keys(size).map(fn name -> Plain.start(name) end) end)
      answer_usage()
      serve(started.unwrap())
    end
    ["local", kind, size, count] -> do
      answer([time_local(kind, size.to_int().unwrap(), count.to_int().unwrap())])
      serve(pids)
    end
    command :: numbers when command != "" -> do
      run(command, numbers.map(fn number -> number.to_int().unwrap() end), pids)
      serve(pids)
    end
    _ -> exit(0)
  end
end

fn main() do
  answer_usage()
  Node.start_from_env().unwrap()
  # A node takes keys only after `main` has returned. It exits if a command panics.
  spawn(fn ->
    case Job.await(Job.async(fn -> serve([]) end)) do
      Ok(_) -> ()
      Err(reason) -> IO.eprintln(reason)
    end
    exit(1)
  end)
end
