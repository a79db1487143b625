# Receives that skip a long backlog take the oldest match, whatever they have skipped before.
type Ticket do
  Urgent(Int)
  Routine(Int)
end

fn next() -> Int do
  receive do
    Urgent(id) -> id
    after 0 -> receive do
      Routine(id) when id % 50 == 1 -> id
      after 0 -> receive do
        Routine(id) -> id
      end
    end
  end
end

fn find(wanted :: Int) -> Int do
  receive do
    Routine(id) when id == wanted -> id
    after 0 -> -1
  end
end

fn main() do
  for id in 0..200 do
    send(self(), if id % 40 == 0 do
      Urgent(id)
    else
      Routine(id)
    end)
  end
  println("${for _ in 0..11 do next() end}")
  send(self(), Routine(251))
  send(self(), Urgent(300))
  println("${for _ in 0..3 do next() end}")
  println("${[find(199), find(3), find(100), next()]}")
  println(Process.info(self()).get("mailbox"))
end
