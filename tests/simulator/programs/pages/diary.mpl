# A large state that follows from its number of writes, so that each turn can check all of it.

struct Entry do
  number :: Int
  text :: String
end deriving(Eq)

struct Book do
  count :: Int
  entries :: List<Entry>
  index :: Map<Int, List<Int>>
end

# A book that changes its shelf is written again, with the fields that only another build declares.
type Shelf do
  Left(Book)
  Right(Book)
end

# In the diary with the key 1, the texts make the state larger than one read of the store.
fn entry(key :: Int, number :: Int) do
  Entry {
    number,
    text: if number % 50 == 0 do
      "=".repeat(100 + key * 200000)
    else
      ""
    end
  }
end

fn entries(key :: Int, count :: Int) = for n in count..(count + 600) do
  entry(key, n)
end

fn numbers(first :: Int) = (first..(first + 200)).to_list()

fn index(count :: Int) = Map.from_list(for n in count..(count + 12) do
  (n, numbers(n))
end)

fn written(key :: Int, book :: Book) do
  let n = book.count
  let window = if n % 4 == 0 do
    book.entries.filter(fn each -> each.number != n end)
  else
    book.entries.drop(1)
  end
  %{book |
    count: n + 1,
    entries: window.append(entry(key, n + 600)),
    index: book.index.delete(n).put(n + 12, numbers(n + 12))
  }
end

fn is_exact(key :: Int, book :: Book) do
  book.entries == entries(key, book.count) and book.index.to_list() == index(book.count).to_list()
end

fn annotated(book :: Book) -> (Book, Int) = (book, -1)

fn book_on(shelf :: Shelf) = case shelf do
  Left(book) | Right(book) -> book
end

@entity service Diary do
  fn init(key :: Int) = Left(Book {
    count: 0,
    entries: entries(key, 0),
    index: index(0)
  })

  # Returns the number of writes, or 0 for a wrong state, and the number of notes or -1. A panic
  # would be too early, because the state of `Fail` is visible until it is found to be too large.
  call Write() :: (Int, Int) do |shelf|
    let key = Service.key()
    let (book, notes) = annotated(written(key, book_on(shelf)))
    let count = if is_exact(key, book_on(shelf)) do
      book.count
    else
      0
    end
    (
      if book.count % 14 < 7 do
        Left(book)
      else
        Right(book)
      end,
      (count, notes)
    )
  end

  call Fail() :: Int do |shelf|
    let book = written(Service.key(), book_on(shelf))
    (
      Left(%{book |
        entries: book.entries.append(Entry {
          number: 0,
          text: "=".repeat(1100000)
        })
      }),
      0
    )
  end
end
