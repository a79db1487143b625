pub struct Todo do
  id :: Int
  title :: String
  done :: Bool
  due :: String?
  created_at :: DateTime
end deriving(Json, Row)

pub type TodoError do
  NotFound(Int)
  BadRequest(String)
  Storage(String)
end

impl From<String> for TodoError do
  fn from(reason :: String) -> TodoError do
    Storage(reason)
  end
end

# The values of the `filter` query parameter.
pub type Filter do
  All
  Open
  Done
end

pub fn parse_filter(text :: String) -> Filter ! TodoError do
  case text do
    "all" -> Ok(All)
    "open" -> Ok(Open)
    "done" -> Ok(Done)
    other -> Err(BadRequest("unknown filter: ${other}"))
  end
end
