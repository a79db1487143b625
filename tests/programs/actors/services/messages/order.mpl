# Messages, calls and casts are handled one at a time in the order they were sent, even when an arm
# suspends.
service Book do
  call Read() :: List<Int> do |seen|
    (seen, seen)
  end

  cast Add(n :: Int) do |seen|
    seen ++ [n]
  end

  fn init() do
    []
  end

  receive do |seen|
    n when n % 2 == 0 -> do
      Timer.sleep(2)
      seen ++ [n]
    end
    n -> seen ++ [n * 100]
  end
end

fn main() do
  let book = Book.start()
  send(book, 2)
  Book.add(book, 3)
  send(book, 4)
  send(book, 5)
  Book.add(book, 6)
  println("${Book.read(book)}")
  send(book, 7)
  println("${Book.read(book)}")
end
