pub struct Story do
  table "stories"
  primary_key :slug
  slug :: String
  person_id :: String
  belongs_to :person, Person
  has_many :notes, Note
end deriving(Schema)

pub struct Note do
  table "margin_notes"
  id :: Int
  story_id :: String
  person_id :: String
end deriving(Schema)
