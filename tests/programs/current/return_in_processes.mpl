actor printer(parent, left :: Int) do
  left > 0 or (return send(parent, "done"))
  receive do
    text -> println(text)
  end
  printer(parent, left - 1)
end

fn drain(left :: Int) -> Int do
  left > 0 or (return 0)
  let n = receive do
    n -> n
  end
  n + drain(left - 1)
end

service Stock do
  fn init(count :: Int) -> Int = count

  call Take(wanted :: Int) :: Bool do |count|
    (count - wanted, wanted <= count or (return (count, false)))
  end

  cast Add(more :: Int) do |count|
    more > 0 or (return count)
    count + more
  end

  call Count() :: Int do |count|
    (count, count)
  end
end

fn main() do
  let pid = spawn(printer, self(), 2)
  send(pid, "a")
  send(pid, "b")
  receive do
    text -> println(text)
  end
  let job = Job.async(fn ->
    send(self(), 1)
    send(self(), 2)
    drain(2)
  end)
  println("${Job.await(job)}")
  let stock = Stock.start(5)
  Stock.add(stock, -100)
  println("${Stock.take(stock, 9)} ${Stock.take(stock, 2)} ${Stock.count(stock)}")
end
