##! Alert rules and alerts.

pub struct AlertRule do
  table "alert_rules"
  id :: String
  project_id :: String
  name :: String
  level :: String
  threshold :: Int
  window_minutes :: Int
  enabled :: Bool
end deriving(Schema, Json, Row)

pub struct Alert do
  table "alerts"
  id :: String
  rule_id :: String
  project_id :: String
  status :: String
  message :: String
  triggered_at :: String
  acknowledged_at :: String?
  resolved_at :: String?
end deriving(Schema, Json, Row)
