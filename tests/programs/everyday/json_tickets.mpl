# Summarize tickets in JSON Lines format by assignee, and write the result as JSON.
struct Ticket do
  id :: Int
  assignee :: String?
  closed :: Bool
  hours :: Int
  labels :: List<String>
end deriving(Json)

struct Workload do
  open :: List<Int>
  hours :: Int
  labels :: Map<String, Int>
end deriving(Json)

fn export_line(n :: Int) -> String do
  let assignee = if n % 6 == 0 do
    "null"
  else
    "\"dev${n * 7 % 23}\""
  end
  let labels = ["bug", "ui", "docs", "urgent", "api"].drop(n % 5).take(n % 3 + 1)
  let quoted = labels.map(fn label -> "\"${label}\"" end).join(", ")
  let state = "\"closed\": ${n % 4 == 0}, \"hours\": ${n % 13}"
  "{\"id\": ${n}, \"assignee\": ${assignee}, ${state}, \"labels\": [${quoted}]}"
end

fn read(line :: String) -> Ticket = Json.decode(line).unwrap()

fn workload(tickets :: List<Ticket>) -> Workload do
  let open = tickets.filter(fn ticket -> not ticket.closed end)
  Workload {
    open: open.map(fn ticket -> ticket.id end),
    hours: open.map(fn ticket -> ticket.hours end).sum(),
    labels: tickets.flat_map(fn ticket -> ticket.labels end).frequencies()
  }
end

pub fn run(size :: Int) -> String do
  (0..size).map(export_line)
    |> List.map(read)
    |> List.group_by(fn ticket -> ticket.assignee.unwrap_or("nobody") end)
    |> Map.map_values(workload)
    |> Json.encode
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
