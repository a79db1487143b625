# Analyze a mail server log for delivery rates per domain and addresses to suppress.
let domains = ["example.com", "post.example", "mail.test", "firm.example", "school.test"]

let delivery = ~r/smtp\[\d+\]: (\w+): to=<([^@>]+)@([^>]+)>, delay=(\d+), dsn=(\d)\.\d\.\d/

struct Attempt do
  id :: String
  user :: String
  domain :: String
  delay :: Int
  status :: String
end

fn entries(n :: Int) -> List<String> do
  let id = (40000 + n * 13).to_base(16).to_upper()
  let user = n * n % 97
  let start = "mx1 smtp[${300 + n % 9}]: ${id}: to=<user${user}@${domains.get(n % 5)}>"
  let waits = for k in 0..n * 7 % 11 / 4 do
    "${start}, delay=${1 + k * 300}, dsn=4.2.0, status=deferred (try again later)"
  end
  let outcome = if user % 12 == 0 do
    "dsn=5.1.1, status=bounced (no such user)"
  else
    "dsn=2.0.0, status=sent (250 ok)"
  end
  let last = "${start}, delay=${waits.length() * 300 + n % 17}, ${outcome}"
  ["mx1 qmgr[88]: ${id}: from=<news@shop.example>, size=${2000 + n}"] ++ waits ++ [last]
end

fn attempt(line :: String) -> Attempt? do
  let [_, id, user, domain, delay, status] = Regex.captures(delivery, line)?
  Some(Attempt {
    id: id,
    user: user,
    domain: domain,
    delay: delay.to_int()?,
    status: status
  })
end

fn summary(domain :: String, attempts :: List<Attempt>) -> String do
  let sent = attempts.filter(fn a -> a.status == "2" end)
  let held = attempts.filter(fn a -> a.status == "4" end).map(fn a -> a.id end).uniq()
  let mean = sent.map(fn a -> a.delay end).sum() / Math.max(sent.length(), 1)
  "${domain}: ${sent.length()} sent after ${mean} s on average, ${held.length()} held up"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).to_list().flat_map(entries).join("\n")
  let attempts = log.lines().filter_map(attempt)
  let report = for {domain, group} in attempts.group_by(fn a -> a.domain end) do
    summary(domain, group)
  end
  let bounced = for a in attempts when a.status == "5" do
    "${a.user}@${a.domain}"
  end
  let dead = bounced.frequencies().filter(fn _, count -> count >= 2 end).keys().sort()
  report.append("stop writing to: ${dead.join(", ")}").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
