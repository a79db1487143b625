# A node in `bench sharding`. It reads one command from each line of its input, and prints each
# result as JSON. Times are in seconds, on a clock that all OS processes share.

@python("time.monotonic", :here) fn now() -> Float
@python("time.process_time", :here) fn cpu_time() -> Float
@python("scripts.benchmarks.memory.resident") fn resident() -> Int
@python("scripts.benchmarks.sharding.counters.process_count") fn process_count() -> Int

struct Usage do
  at :: Float
  cpu :: Float
  memory :: Int
  processes :: Int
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

# A key has 12 to 24 pseudorandom characters. Every node can compute it from its number.
fn key(number :: Int) -> String = Crypto.sha256("${number}").slice(0, 12 + number % 13)

fn keys(count :: Int) -> List<String> = Range.to_list(0..count).map(key)

# Each account gets a balance of its own, which it would lose in a restart.
fn fill_plain(number :: Int) = Plain.deposit(Plain.start(key(number)), number + 1) == number + 1

fn fill_sharded(number :: Int) = Sharded.deposit(key(number), number + 1) == number + 1

fn is_intact(number :: Int) = Sharded.deposit(key(number), 0) == number + 1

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
    for _ in 0..(count / callers) do
      (Random.pick(targets).unwrap(), Random.int(1..100000))
    end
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

# Call a random key without changing its balance.
fn sample(count :: Int) -> Sample do
  let target = key(Random.int(0..count))
  let started = now()
  let result = Service.attempt(fn -> Sharded.deposit(target, 0) end)
  Sample {
    at: started,
    latency: now() - started,
    is_ok: result.is_ok()
  }
end

fn samples(count :: Int, callers :: Int, calls :: Int) do
  let results = Job.map(Range.to_list(0..callers), fn _ ->
    for _ in 0..(calls / callers) do
      sample(count)
    end
  end)
  results.flat_map(Result.unwrap)
end

# Start a call every 2 ms until `signal` exits. Callers that waited for their previous reply would
# make few calls during a stall, which would hide it from the percentiles.
fn probe(count :: Int, signal, jobs) do
  if Process.alive(signal) do
    Timer.sleep(2)
    probe(count, signal, jobs.append(Job.async(fn -> sample(count) end)))
  else
    jobs.map(fn job -> Job.await(job).unwrap() end)
  end
end

fn answer(values) = println(Json.encode(values))

fn answer_usage() = answer(Usage {
  at: now(),
  cpu: cpu_time(),
  memory: resident(),
  processes: process_count()
})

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
    ("fill-sharded", [count]) -> answer([count_where(count, fill_sharded)])
    ("audit", [count]) -> answer([count_where(count, is_intact)])
    ("sample", [count, callers, calls]) -> answer(samples(count, callers, calls))
    ("probe", [count]) -> do
      let signal = Job.async(fn -> IO.next_line() end)
      answer_usage()
      answer(probe(count, signal, []))
    end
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
