# Sort package releases by version, and find the latest stable release of each series.
type Stage do
  Alpha(Int)
  Beta(Int)
  Stable
end

struct Release do
  package :: String
  major :: Int
  minor :: Int
  patch :: Int
  stage :: Stage
  label :: String
end

fn label(n :: Int) -> String do
  let package = ["http", "yaml", "cli", "orm", "mail", "zip", "log"].get(n % 7)
  let suffix = ["", "-alpha.${n % 12}", "", "-beta.${n % 4}", ""].get(n % 5)
  let patch = if n % 41 == 40 do
    "x"
  else
    "${n * 31 % 17}"
  end
  "${package}@${n * 13 % 4}.${n * 7919 % 23}.${patch}${suffix}"
end

fn parse_stage(text :: String) -> Stage? do
  case text.split(".") do
    [""] -> Some(Stable)
    ["alpha", n] -> Some(Alpha(n.to_int()?))
    ["beta", n] -> Some(Beta(n.to_int()?))
    _ -> None
  end
end

fn parse(label :: String) -> Release? do
  let (package, version) = label.split_once("@")?
  let (numbers, stage) = version.split_once("-").unwrap_or((version, ""))
  case numbers.split(".").map(String.to_int) do
    [Some(major), Some(minor), Some(patch)] -> Some(Release {
      package: package,
      major: major,
      minor: minor,
      patch: patch,
      stage: parse_stage(stage)?,
      label: label
    })
    _ -> None
  end
end

pub fn run(size :: Int) -> String do
  let releases = (0..size).to_list()
    |> List.map(label)
    |> List.filter_map(parse)
    |> List.sort_by(fn r -> (r.package, r.major, r.minor, r.patch, r.stage) end)
  let lines = for series in releases.group_by(fn r -> (r.package, r.major) end).values() do
    let stable = series.filter(fn r -> r.stage == Stable end)
    let advice = if stable.is_empty() do
      "none"
    else
      stable.last().label
    end
    "${series.head().label} to ${series.last().label} (${series.length()}), stable: ${advice}"
  end
  lines.join("\n")
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
