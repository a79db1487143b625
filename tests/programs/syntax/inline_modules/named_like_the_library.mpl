# A module, type or service named like a standard library module shadows only the members that it
# defines.
module Shop do
  pub type List do
    Empty
    Node(Int)
  end
  pub fn count(xs) = List.length(xs)
  pub fn make() -> List = List.Node(3)

  module Set do
    pub fn size(xs) = "my own size"
  end
  pub fn sizes(xs) = (Set.size(xs), Set.contains(xs, 1))

  service Queue do
    fn init() -> Int do 1 end
    call Size() :: Int do |n| (n, n) end
  end
  pub fn queues() do
    (Queue.size(Queue.start()), Queue.is_empty(Queue.new()))
  end
end

module Map do
  pub fn extra(m) = Map.size(m) + 1
end

fn main() do
  println("${Shop.count([1, 2])} ${List.length([1, 2, 3])} ${Shop.make() == Shop.List.Node(3)}")
  println("${Shop.sizes(Set.from_list([1]))} ${Set.size(Set.from_list([1]))}")
  println("${Map.extra(%{1 => 2})} ${Map.size(%{})}")
  println("${Shop.queues()}")
end
