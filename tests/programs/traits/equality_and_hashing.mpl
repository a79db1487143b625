# Values that an `impl Eq` considers equal are the same key, at any depth.

struct Word do
  text :: String
end deriving(Debug, Hash)

impl Eq for Word do
  fn eq(self, other) = self.text.to_lower() == other.text.to_lower()
end

type Length do
  Metres(Int)
  Zero
end deriving(Debug)

fn metres(Metres(n)) = n
fn metres(Zero) = 0

impl Eq for Length do
  fn eq(self, other) = metres(self) == metres(other)
end

struct Ticket do
  is_urgent :: Bool
  status :: Atom
end

fn main() do
  let words = [Word { text: "A" }, Word { text: "a" }]
  println("${words.uniq()} ${words.group_by(fn word -> (word, 1) end).size()}")
  println("${words[0].hash() == words[1].hash()} ${Set.from_list(words.map(Some)).size()}")
  println("${[Zero] == [Metres(0)]} ${[Zero, Metres(0), Metres(1)].uniq()}")
  let tickets = [:open, :done].map(fn status ->
    Ticket {
      is_urgent: true,
      status: status
    }
  end)
  println("${tickets.sort().map(fn ticket -> ticket.status end)}")
end
