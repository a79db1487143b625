pub fn next() -> Int do
  receive do
    number -> number
  end
end

pub fn start() = Job.async(next)

pub fn start_closure() do
  Job.async(fn ->
    receive do
      number -> number + 1
    end
  end)
end
