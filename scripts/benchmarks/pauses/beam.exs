# The workload of `sessions.mpl`, with the same arguments and output. A document is a binary.
defmodule Sessions do
  defstruct [:at, :path]

  def events(at) do
    for i <- 0..rem(at * 7, 19), do: %Sessions{at: at + i, path: "/items/#{at + i}"}
  end

  def session(recent) do
    receive do
      at -> session(events(at + length(recent)))
    end
  end

  def clocks, do: {elem(:erlang.statistics(:runtime), 0), System.monotonic_time(:millisecond)}

  def meter({cpu, wall}, longest_cpu, longest_wall) do
    receive do
      {:report, to} -> send(to, {longest_cpu, longest_wall})
    after
      1 ->
        {c, w} = clocks()
        meter({c, w}, max(longest_cpu, c - cpu), max(longest_wall, w - wall))
    end
  end

  def main([count, batches, updates, documents]) do
    watch = spawn(fn -> meter(clocks(), 0, 0) end)

    sessions =
      List.to_tuple(
        for n <- 1..count do
          if rem(n, 100) == 0, do: Process.sleep(1)
          spawn(Sessions, :session, [events(n)])
        end
      )

    for batch <- 1..batches do
      for _ <- 1..updates//1, do: send(elem(sessions, :rand.uniform(count) - 1), batch)

      for _ <- 1..documents//1 do
        Process.put(:rand.uniform(50), :binary.copy(<<1::8000>>, :rand.uniform(2000)))
      end

      Process.sleep(1)
    end

    send(watch, {:report, self()})
    [_, peak] = Regex.run(~r/VmHWM:\s*(\d+)/, File.read!("/proc/self/status"))

    receive do
      {cpu, wall} -> IO.puts("[#{cpu}, #{wall}, #{peak}]")
    end
  end
end

Sessions.main(Enum.map(System.argv(), &String.to_integer/1))
