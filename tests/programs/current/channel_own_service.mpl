# A program's own `Channel` hides that of the library.

service Channel do
  fn init(n :: Int) -> Int = n

  call Depth() :: Int do |n|
    (n, n)
  end
end

fn depth_of(pid :: Pid<Channel>) = Channel.depth(pid)

fn main() = println("${depth_of(Channel.start(3))}")
