##! Users and teams.

pub struct User do
  table "users"
  id :: String
  email :: String
  name :: String
  inserted_at :: String
  has_many :memberships, Membership
end deriving(Schema, Json, Row)

pub struct Team do
  table "teams"
  id :: String
  slug :: String
  name :: String
  inserted_at :: String
  has_many :projects, Project
end deriving(Schema, Json, Row)

pub struct Membership do
  table "memberships"
  id :: String
  team_id :: String
  user_id :: String
  role :: String
  email :: String
  name :: String
  belongs_to :user, User
  belongs_to :team, Team
end deriving(Schema, Json, Row)

# Team roles, from least to most privileged.
pub type Role do
  Viewer
  Member
  Admin
  Owner
end deriving(Eq, Ord, Display)

pub fn parse_role(text :: String) -> Role? do
  case String.to_lower(text) do
    "viewer" -> Some(Viewer)
    "member" -> Some(Member)
    "admin" -> Some(Admin)
    "owner" -> Some(Owner)
    _ -> None
  end
end

pub fn role_name(role :: Role) -> String do
  String.to_lower("#{role}")
end
