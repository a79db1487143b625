# Two elements are swapped without copying the list, and an unboxed queue passes between functions.
fn swapped(items :: List<Int>, i :: Int, j :: Int) -> List<Int> do
  items.set(i, items.get(j)).set(j, items.get(i))
end

fn dealt(hand :: Queue<Int>, cards :: List<Int>) -> Queue<Int> = cards.reduce(hand, Queue.push)

fn played(hand :: Queue<Int>, turns :: Int) -> List<Int> do
  if turns == 0 do
    return for card in hand do
      card
    end
  end
  let (card, rest) = hand.pop()
  played(dealt(rest, [card, card + hand_size(card)]), turns - 1)
end

fn hand_size(card :: Int) -> Int = 10 * card

fn main() do
  let deck = (0..3).to_list().reduce([1, 2, 3, 4], fn deck, i -> swapped(deck, i, i + 1) end)
  println("${deck} ${played(dealt(Queue.new(), [1, 2]), 3)}")
  println("${swapped([1, 2], 2, 0)}")
end
