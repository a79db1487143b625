##! Fingerprints, which group events of the same error.

from Types.Issue import Frame, Report

# Masks numbers, addresses and quoted strings, which vary between events of the same error.
pub fn normalize(message :: String) -> String do
  let without_text = Regex.replace(~r/"[^"]*"/, message, "?")
  let without_ids = Regex.replace(~r/\b[0-9a-f]{8}-[0-9a-f-]{27}\b/i, without_text, "?")
  let without_numbers = Regex.replace(~r/0x[0-9a-f]+|\d+/i, without_ids, "?")
  String.trim(String.to_lower(without_numbers))
end

fn top_frame(frames :: List<Frame>) -> String do
  case frames do
    frame :: _ -> "#{frame.file}:#{frame.function}"
    _ -> ""
  end
end

# An application can override the grouping with the `group` tag.
pub fn fingerprint_of(report :: Report) -> String do
  if Map.has_key(report.tags, "group") do
    Crypto.sha256("group:" <> Map.get(report.tags, "group"))
  else
    Crypto.sha256(
      String.join([report.level, normalize(report.message), top_frame(report.frames)], "|")
    )
  end
end

pub fn title_of(report :: Report) -> String do
  let first = List.head(String.split(report.message, "\n"))
  if String.length(first) > 120 do
    String.slice(first, 0, 117) <> "..."
  else
    first
  end
end
