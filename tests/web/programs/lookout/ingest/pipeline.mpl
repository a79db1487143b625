##! The ingestion pipeline: updates the issue, queues the event and notifies subscribers.

from Types.Issue import Report, NewEvent
from Ingest.Fingerprint import fingerprint_of, title_of
from Services.EventWriter import EventWriter
from Services.Registry import current_pool, current_writer
from Storage.Issues import record_issue
from Stream.Rooms import announce

pub struct Accepted do
  event_id :: String
  issue_id :: String
  new_issue :: Bool
end deriving(Json)

fn tag_or(report :: Report, name :: String, otherwise :: String) -> String do
  if Map.has_key(report.tags, name) do
    Map.get(report.tags, name)
  else
    otherwise
  end
end

pub fn accept(project_id :: String, report :: Report) -> Accepted ! String do
  let title = title_of(report)
  let issue = record_issue(current_pool(), project_id, fingerprint_of(report), title, report.level)?
  let event = NewEvent {
    id: Crypto.uuid4(),
    project_id: project_id,
    issue_id: Map.get(issue, "id"),
    level: report.level,
    message: report.message,
    environment: tag_or(report, "environment", "production"),
    release: tag_or(report, "release", ""),
    frames: report.frames,
    tags: report.tags
  }
  EventWriter.store(current_writer(), event)
  let count = Map.get(issue, "event_count")
  announce(
    project_id,
    report.level,
    json {
      kind: "event",
      issue_id: event.issue_id,
      event_id: event.id,
      title: title,
      level: report.level,
      count: String.to_int(count)
    }
  )
  Ok(Accepted {
    event_id: event.id,
    issue_id: event.issue_id,
    new_issue: count == "1"
  })
end
