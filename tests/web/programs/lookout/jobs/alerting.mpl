##! A periodic job that evaluates alert rules and sends notifications.

from Types.Alert import Alert, AlertRule
from Services.Registry import current_pool
from Storage.Alerts import enabled_rules, events_in_window, has_alert, raise_alert
from Storage.Projects import settings_of
from Stream.Rooms import room_of

# An unresponsive webhook must not block the other rules.
fn notify(url :: String, alert :: Alert) -> Int ! String do
  let request = Http.build(:post, url)
    |> Http.header("Content-Type", "application/json")
    |> Http.header("X-Lookout-Event", "alert")
    |> Http.query("project", alert.project_id)
    |> Http.body(Json.encode(alert))
    |> Http.timeout(3000)
  let client = Http.client()
  let answer = Http.send_with(client, request)
  Http.client_close(client)
  let response = answer?
  if response.status >= 300 do
    Err("the webhook said ${response.status}")
  else
    Ok(response.status)
  end
end

fn tell(pool :: PoolHandle, alert :: Alert) -> Int ! String do
  Ws.broadcast(room_of(alert.project_id), json { kind: "alert", alert: alert })
  let settings = settings_of(pool, alert.project_id)?
  case settings.webhook_url do
    Some(url) when (settings.notify) -> notify(url, alert)
    _ -> Ok(0)
  end
end

fn check_rule(pool :: PoolHandle, rule :: AlertRule) -> Int ! String do
  let count = events_in_window(pool, rule)?
  let known = has_alert(pool, rule)?
  if count >= rule.threshold and not known do
    let alert = raise_alert(pool, rule, count)?
    tell(pool, alert)
  else
    Ok(0)
  end
end

pub fn check_rules(pool :: PoolHandle) -> Int ! String do
  let rules = enabled_rules(pool)?
  let outcomes = Job.map(rules, fn (rule) -> check_rule(pool, rule) end)
  for outcome in outcomes do
    case outcome do
      Ok(Ok(_)) -> ()
      Ok(Err(reason)) -> IO.eprintln("[lookout] a rule failed: ${reason}")
      Err(reason) -> IO.eprintln("[lookout] a rule crashed: ${reason}")
    end
  end
  Ok(List.length(rules))
end

actor alert_job(every :: Int) do
  Timer.sleep(every)
  case check_rules(current_pool()) do
    Ok(_) -> ()
    Err(reason) -> IO.eprintln("[lookout] no rules were checked: ${reason}")
  end
  alert_job(every)
end
