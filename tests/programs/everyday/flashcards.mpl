# Simulate daily flashcard reviews: known cards move up a box and forgotten cards start over.
let pauses = [1, 2, 4, 8, 16]

let new_per_day = 6

let most_per_day = 40

struct Card do
  number :: Int
  box :: Int
  due :: Int
  lapses :: Int
end

fn recalled(card :: Card, day :: Int) -> Bool do
  let chance = 90 - card.number * 37 % 40 + 4 * card.box - 2 * (day - card.due)
  (card.number * 7919 + day * day * 104_729) % 1009 % 100 < chance
end

fn review(card :: Card, day :: Int) -> Card do
  if recalled(card, day) do
    %{card | box: card.box + 1, due: day + pauses.get(card.box)}
  else
    %{card | box: 0, due: day + 1, lapses: card.lapses + 1}
  end
end

fn study(deck :: List<Card>, day :: Int) -> List<Card> do
  let fresh = for i in 0..new_per_day do
    Card {
      number: day * new_per_day + i,
      box: 0,
      due: day,
      lapses: 0
    }
  end
  let (due, resting) = (deck ++ fresh).partition(fn card -> card.due <= day end)
  let due = due.sort_by(fn card -> (card.due, card.number) end)
  let reviewed = due.take(most_per_day).map(fn card -> review(card, day) end)
  resting ++ due.drop(most_per_day) ++ reviewed.filter(fn card -> card.box < pauses.length() end)
end

fn report(deck :: List<Card>, day :: Int) -> String do
  let boxes = for box in 0..pauses.length() do
    "${deck.count(fn card -> card.box == box end)}"
  end
  let learned = (day + 1) * new_per_day - deck.length()
  let behind = deck.count(fn card -> card.due <= day end)
  let hard = deck.count(fn card -> card.lapses >= 4 end)
  "week ${day / 7 + 1}: boxes ${boxes.join("/")}, ${learned} learned, ${behind} behind, ${hard} hard"
end

pub fn run(size :: Int) -> String do
  let (_, lines) = (0..size).to_list().reduce(([], []), fn ((deck, lines), day) ->
    let deck = study(deck, day)
    if day % 7 == 6 do
      (deck, lines.append(report(deck, day)))
    else
      (deck, lines)
    end
  end)
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
