# A service that shares a mutable Python object.
@python("collections.Counter") type Counter
@python("collections.Counter()") fn new_counter() -> Counter
@python("counter.update([word])") fn add(counter :: Counter, word :: String)
@python("counter[word]") fn count(counter :: Counter, word :: String) -> Int

service Votes do
  fn init() = new_counter()

  call Vote(name :: String) :: Int do |counter|
    add(counter, name)
    (counter, count(counter, name))
  end
end

fn main() do
  let votes = Votes.start()
  Votes.vote(votes, "tea")
  println("${Votes.vote(votes, "tea")}")
end
