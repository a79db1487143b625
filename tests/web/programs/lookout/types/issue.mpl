##! Error reports, events and issues.

pub struct Frame do
  file :: String
  line :: Int
  function :: String
end deriving(Json)

# An error report as submitted by an application.
pub struct Report do
  message :: String
  level :: String
  frames :: List<Frame>
  tags :: Map<String, String>
end deriving(Json)

# An event that has not been written to the database yet.
pub struct NewEvent do
  id :: String
  project_id :: String
  issue_id :: String
  level :: String
  message :: String
  environment :: String
  release :: String
  frames :: List<Frame>
  tags :: Map<String, String>
end deriving(Json)

pub struct Issue do
  table "issues"
  id :: String
  project_id :: String
  title :: String
  level :: String
  status :: String
  assigned_to :: String?
  event_count :: Int
  first_seen :: String
  last_seen :: String
  belongs_to :project, Project
  has_many :comments, Comment
end deriving(Schema, Json, Row)

pub struct Comment do
  table "comments"
  id :: String
  issue_id :: String
  user_id :: String
  body :: String
  inserted_at :: String
end deriving(Schema, Json, Row)

pub fn level_rank(level :: String) -> Int do
  case level do
    "fatal" -> 4
    "error" -> 3
    "warning" -> 2
    "info" -> 1
    _ -> 0
  end
end

pub fn known_levels() -> List<String> do
  ["fatal", "error", "warning", "info", "debug"]
end
