# `init` runs in the caller. If it panics, the caller crashes and no service is created.
service Strict do
  fn init(n :: Int) do
    if n < 0 do
      panic("negative")
    end
    n
  end

  call Get() do |n|
    (n, n)
  end
end

fn main() do
  println("${Strict.get(Strict.start(1))}")
  Strict.start(-1)
  println("unreachable")
end
