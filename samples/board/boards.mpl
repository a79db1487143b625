pub struct Card do
  id :: String
  text :: String
  x :: Int
  y :: Int
end deriving(Json)

# An edit has only the changed fields, so it keeps the changes of other users.
pub struct Edit do
  id :: String
  is_new :: Bool = false
  text :: String? = None
  x :: Int? = None
  y :: Int? = None
end deriving(Json)

pub struct Page do
  cards :: Map<String, Card>
  users :: List<String>
end deriving(Json)

fn blank(id :: String) = Card {
  id,
  text: "",
  x: 0,
  y: 0
}

fn edited(card :: Card, edit :: Edit) = Card {
  id: card.id,
  text: edit.text.unwrap_or(card.text),
  x: edit.x.unwrap_or(card.x),
  y: edit.y.unwrap_or(card.y)
}

# A card without text is deleted. The limits keep a page below the 4 MiB that a watch allows.
fn apply(cards :: Map<String, Card>, edit :: Edit) -> Map<String, Card> ! String do
  let old = cards.find(edit.id)
  let card = edited(old.unwrap_or(blank(edit.id)), edit)
  case old do
    None when not edit.is_new and edit.text != Some("") -> Err("Another user has deleted it.")
    _ when card.text == "" -> Ok(cards.delete(card.id))
    _ when card.text.to_bytes().length() > 500 -> Err("The text has more than 500 bytes.")
    None when cards.size() >= 5000 -> Err("The board is full. Delete another card first.")
    _ -> Ok(cards.put(card.id, card))
  end
end

@entity service Board do
  fn init(_name :: String) -> Map<String, Card> = %{}

  call Change(edit :: Edit) :: () ! String do |cards|
    case apply(cards, edit) do
      Ok(changed) -> (changed, Ok(()))
      Err(reason) -> (cards, Err(reason))
    end
  end

  watch Page() :: Page do |cards, users|
    Page { cards, users }
  end
end
