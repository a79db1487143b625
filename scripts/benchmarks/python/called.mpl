# The targets of calls from Python: a directly called function and a service.

pub fn root(x :: Float) -> Float = Math.sqrt(x)

service Counter do
  fn init() -> Int = 0

  call Add(n :: Int) :: Int do |sum|
    (sum + n, sum + n)
  end
end

fn main() do
  ()
end
