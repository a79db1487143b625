##! Projects and their associated records.

pub struct Project do
  table "projects"
  id :: String
  team_id :: String
  name :: String
  platform :: String
  inserted_at :: String
  belongs_to :team, Team
  has_many :issues, Issue
  has_many :alerts, Alert
end deriving(Schema, Json, Row)

pub struct ApiKey do
  table "api_keys"
  id :: String
  project_id :: String
  label :: String
  key_value :: String
  revoked_at :: String?
  last_used_at :: String?
end deriving(Schema, Json, Row)

pub struct ProjectSettings do
  table "project_settings"
  primary_key :project_id
  project_id :: String
  retention_days :: Int
  sample_rate :: Float
  notify :: Bool
  webhook_url :: String?
end deriving(Schema, Json, Row)
