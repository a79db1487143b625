pub fn next() -> Int do
  receive do
    number -> number
  end
end

pub fn start() = Job.async(next)
