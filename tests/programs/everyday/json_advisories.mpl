# Check JSON lock files against security advisories, and write the required upgrades as JSON.
let libraries = "yaml zip http crypto image xml logger mailer cache router forms".words()

struct Advisory do
  id :: String
  library :: String
  introduced :: String
  fixed :: String?
  score :: Int
end deriving(Json)

struct Locked do
  name :: String
  version :: String
  dev :: Bool
end deriving(Json)

struct Project do
  name :: String
  packages :: List<Locked>
end deriving(Json)

struct Finding do
  advisory :: String
  package :: String
  advice :: String
  score :: Int
end deriving(Json)

fn advisory_text(n :: Int) -> String do
  let fixed = if n % 7 == 6 do
    "null"
  else
    "\"${n % 3 + 1}.${n % 5 + 8}.2\""
  end
  "{\"id\": \"ADV-${400 + n}\", \"library\": \"${libraries.get(n * 3 % 11)}\", \"introduced\": \"${n % 3 + 1}.${n % 6}.0\", \"fixed\": ${fixed}, \"score\": ${n * 7 % 10 + 1}}"
end

fn project_text(n :: Int) -> String do
  let packages = for k in n..n + 4 + n % 6 do
    "{\"name\": \"${libraries.get(k % 11)}\", \"version\": \"${(n + k * k) % 4}.${k * n % 14}.${k % 5}\", \"dev\": ${k % 6 == 0}}"
  end
  "{\"name\": \"app-${n}\", \"packages\": [${packages.join(", ")}]}"
end

fn numbers(version :: String) -> List<Int> = version
  .split(".")
  .map(fn part -> part.to_int().unwrap() end)

fn affects(advisory :: Advisory, version :: List<Int>) -> Bool do
  case advisory.fixed do
    Some(fixed) -> numbers(advisory.introduced) <= version and version < numbers(fixed)
    None -> numbers(advisory.introduced) <= version
  end
end

fn audit(project :: Project, known :: Map<String, List<Advisory>>) -> List<Finding> do
  let findings = for locked in project.packages when not locked.dev do
    let version = numbers(locked.version)
    for advisory in known.get_or(locked.name, []) when affects(advisory, version) do
      Finding {
        advisory: advisory.id,
        package: "${locked.name}@${locked.version}",
        advice: advisory.fixed.map(fn fixed -> "upgrade to ${fixed}" end).unwrap_or("replace"),
        score: advisory.score
      }
    end
  end
  findings.flatten().sort_by(fn finding -> -finding.score end)
end

pub fn run(size :: Int) -> String do
  let advisories :: List<Advisory> = Json.decode("[${(0..25).map(advisory_text).join(", ")}]")
    .unwrap()
  let projects :: List<Project> = Json.decode("[${(0..size).map(project_text).join(", ")}]")
    .unwrap()
  let known = advisories.group_by(fn advisory -> advisory.library end)
  projects.map(fn project -> (project.name, audit(project, known)) end)
    |> List.filter(fn ((_, findings)) -> not findings.is_empty() end)
    |> Map.from_list
    |> Json.encode
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
