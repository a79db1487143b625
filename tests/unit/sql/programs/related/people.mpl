pub struct Person do
  table "people"
  primary_key :handle
  handle :: String
  has_many :stories, Story
  has_many :notes, Note
end deriving(Schema)
