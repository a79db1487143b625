# Two-node workloads on the BEAM. The arguments are `server` or `client SERVER WORKLOAD SIZE`.
# The client prints the operation count and the elapsed seconds.
defmodule Counter do
  use GenServer
  def init(total), do: {:ok, total}
  def handle_call({:add, n}, _from, total), do: {:reply, total + n, total + n}
end

defmodule Bench do
  def echo do
    receive do
      {from, n, _} -> send(from, n)
    end

    echo()
  end

  def pinger(peer, left, boss) do
    send(peer, {self(), left, "order:42"})

    receive do
      1 -> send(boss, :done)
      n -> pinger(peer, n - 1, boss)
    end
  end

  def sink(left, boss) do
    receive do
      _ -> if left == 1, do: send(boss, :done), else: sink(left - 1, boss)
    end
  end

  def tuples(_peer, 0), do: :ok

  def tuples(peer, left) do
    send(peer, {left, 12345, "order:42"})
    tuples(peer, left - 1)
  end

  def texts(_peer, _text, 0), do: :ok

  def texts(peer, text, left) do
    send(peer, text)
    texts(peer, text, left - 1)
  end

  def twice(n), do: 2 * n

  def caller(_call, 0, boss), do: send(boss, :done)

  def caller(call, left, boss) do
    call.(left)
    caller(call, left - 1, boss)
  end

  # Divides `count` calls among `callers` processes.
  def calls(callers, count, call) do
    timed(count, fn boss ->
      collector = spawn(Bench, :sink, [callers, boss])

      for n <- 0..(callers - 1),
          do: spawn(Bench, :caller, [call, div(count + n, callers), collector])
    end)
  end

  def run(server, "service-" <> callers, count) do
    {:ok, counter} = :erpc.call(server, GenServer, :start, [Counter, 0])
    calls(String.to_integer(callers), count, fn _ -> GenServer.call(counter, {:add, 1}) end)
  end

  def run(server, "function-" <> callers, count) do
    calls(String.to_integer(callers), count, &:erpc.call(server, Bench, :twice, [&1], 10_000))
  end

  def run(server, "round-trip", count) do
    peer = Node.spawn(server, Bench, :echo, [])
    timed(count, fn boss -> spawn(Bench, :pinger, [peer, count, boss]) end)
  end

  def run(server, "tuples", count) do
    peer = Node.spawn(server, Bench, :sink, [count, self()])
    timed(count, fn _ -> spawn(Bench, :tuples, [peer, count]) end)
  end

  def run(server, "strings", count) do
    peer = Node.spawn(server, Bench, :sink, [count, self()])
    timed(count, fn _ -> spawn(Bench, :texts, [peer, "order:42", count]) end)
  end

  def run(server, "large", count) do
    peer = Node.spawn(server, Bench, :sink, [count, self()])
    text = String.duplicate("x", 1_048_576)
    timed(count, fn _ -> spawn(Bench, :texts, [peer, text, count]) end)
  end

  # A process can have only one registered name.
  def run(_server, "register", count) do
    pids = for _ <- 1..count, do: spawn(Bench, :echo, [])

    timed(count, fn boss ->
      for {pid, n} <- Enum.with_index(pids), do: :yes = :global.register_name("service #{n}", pid)
      send(boss, :done)
    end)
  end

  def timed(count, work) do
    begin = System.monotonic_time(:nanosecond)
    work.(self())

    receive do
      :done -> {count, (System.monotonic_time(:nanosecond) - begin) / 1.0e9}
    end
  end
end

case System.argv() do
  ["server"] ->
    IO.puts("ready")
    Process.sleep(:infinity)

  ["client", name, workload, size] ->
    server = String.to_atom(name)
    true = Node.connect(server)
    :ok = :global.sync()
    {count, took} = Bench.run(server, workload, String.to_integer(size))
    IO.puts("[#{count}, #{took}]")
end
