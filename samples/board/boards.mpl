pub struct Card do
  id :: String
  text :: String
  x :: Int
  y :: Int
end deriving(Json)

pub struct Page do
  cards :: Map<String, Card>
  users :: List<String>
end deriving(Json)

@entity service Board do
  fn init(_name :: String) -> Map<String, Card> = %{}

  # A card without text is deleted.
  call Put(card :: Card) :: () do |cards|
    (cards.put(card.id, card).filter(fn _id, kept -> kept.text != "" end), ())
  end

  watch Page() :: Page do |cards, users|
    Page { cards, users }
  end
end
