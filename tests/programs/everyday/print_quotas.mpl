# Track jobs to completion in a print server's key=value log, and charge them to users.
let printers = ["hall", "lab", "library"]

struct PrintJob do
  user :: String
  pages :: Int
  colour :: Bool
end

struct Account do
  pages :: Int
  cents :: Int
  failed :: Int
end

let fresh = Account {
  pages: 0,
  cents: 0,
  failed: 0
}

fn log_line(n :: Int) -> String do
  let job = n / 2
  if n % 2 == 0 do
    let mode = ["grey", "colour", "grey", "grey"].get(job % 4)
    "t=${n * 9} event=queued job=${job} user=s${job * job % 53} pages=${1 + job * 7 % 30} mode=${mode}"
  else
    let event = if job % 9 == 4 do
      "jammed"
    else
      "printed"
    end
    "t=${n * 9} event=${event} job=${job - 3} printer=${printers.get(job % 3)}"
  end
end

fn fields(line :: String) -> Map<String, String> = Map.from_list(
  line.words().filter_map(fn pair -> pair.split_once("=") end)
)

fn charge(account :: Account, job :: PrintJob, "printed") do
  let price = if job.colour do
    20
  else
    5
  end
  %{account | pages: account.pages + job.pages, cents: account.cents + job.pages * price}
end
fn charge(account, _, _) = %{account | failed: account.failed + 1}

fn follow((waiting, accounts), entry :: Map<String, String>) do
  let id = entry.get("job")
  case (entry.get("event"), waiting.find(id)) do
    ("queued", _) ->
      let job = PrintJob {
        user: entry.get("user"),
        pages: entry.get("pages").to_int().unwrap(),
        colour: entry.get("mode") == "colour"
      }
      (waiting.put(id, job), accounts)
    (event, Some(job)) ->
      let account = charge(accounts.get_or(job.user, fresh), job, event)
      (waiting.delete(id), accounts.put(job.user, account))
    (_, None) -> (waiting, accounts)
  end
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let (waiting, accounts) = log.lines().map(fields).reduce((%{}, %{}), follow)
  let lines = for (user, a) in accounts.to_list().sort_by(fn ((user, a)) -> (-a.cents, user) end) do
    "${user}: ${a.pages} pages, ${a.cents} cents, ${a.failed} failed"
  end
  lines.append("${waiting.size()} still waiting").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
