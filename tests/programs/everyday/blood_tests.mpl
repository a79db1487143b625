# Compare a CSV of blood tests with the normal ranges and each patient's previous result.
let ranges_table = "test;low;high;unit\nglucose;3.9;7.8;mmol/l\npotassium;3.5;5.1;mmol/l\nleucocytes;4.0;10.0;G/l\nurea;2.5;7.1;mmol/l"

let tests = ["glucose", "potassium", "leucocytes", "urea"]

struct Normal do
  low :: Float
  high :: Float
  unit :: String
end

fn sample_line(n :: Int) -> String do
  let tenths = 32 + n * n / 3 % 29 + n % 13 / 12 * 50
  let value = if n % 31 == 7 do
    "clotted"
  else
    "${tenths / 10},${tenths % 10}"
  end
  "P${100 + n * 7 % 53};${1 + n / 40};${tests.get(n / 2 % 4)};${value}"
end

fn read_ranges(text :: String) -> Map<String, Normal> do
  let pairs = for row in Csv.rows(text, ";").unwrap() do
    let normal = Normal {
      low: row.get("low").to_float().unwrap(),
      high: row.get("high").to_float().unwrap(),
      unit: row.get("unit")
    }
    (row.get("test"), normal)
  end
  Map.from_list(pairs)
end

fn remarks(value :: Float, previous :: Float?, normal :: Normal) -> List<String> do
  let level = case value do
    _ when value < normal.low -> ["low"]
    _ when value > normal.high -> ["high"]
    _ -> []
  end
  case previous do
    Some(last) when Math.abs(value - last) > last / 2.0 -> level.append("was ${last.format(1)}")
    _ -> level
  end
end

pub fn run(size :: Int) -> String do
  let ranges = read_ranges(ranges_table)
  let text = "patient;day;test;value\n" <> (0..size).map(sample_line).join("\n")
  let (_, findings) = Csv.parse(text, ";")
    .unwrap()
    .drop(1)
    .reduce((%{}, []), fn ((latest, findings), row) ->
      let [patient, day, test, written] = row
      case written.replace(",", ".").to_float() do
        None -> (latest, findings.append([patient, day, test, "", "repeat: ${written}"]))
        Some(value) ->
          let normal = ranges.get(test)
          let notes = remarks(value, Map.find(latest, (patient, test)), normal)
          let findings = if notes.is_empty() do
            findings
          else
            findings.append([
              patient,
              day,
              test,
              "${value.format(1)} ${normal.unit}",
              notes.join(", ")
            ])
          end
          (latest.put((patient, test), value), findings)
      end
    end)
  Csv.encode(["patient", "day", "test", "result", "remarks"] :: findings.sort_by(List.head))
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
