# Anonymize a CSV of patients by generalizing it until few rows are unique.
let diagnoses = ["asthma", "flu", "fracture", "migraine", "rash, mild"]

# Each level is the width of an age band in years and the number of postcode digits retained.
let levels = [(1, 5), (5, 4), (10, 3), (20, 2), (50, 1)]

let smallest_group = 4

struct Patient do
  age :: Int
  postcode :: String
  sex :: String
  diagnosis :: String
end

fn patient_line(n :: Int) -> String do
  let sex = if n * 7 % 11 < 5 do
    "m"
  else
    "f"
  end
  "Patient ${n},${18 + n * n / 3 % 67},${41000 + n * 7919 % 1900},${sex},\"${diagnoses.get(n / 2 % 5)}\""
end

fn blur(patient :: Patient, (years, digits)) -> (String, String, String) do
  let low = patient.age / years * years
  ("${low}-${low + years - 1}", patient.postcode.slice(0, digits).pad_end(5, "*"), patient.sex)
end

fn good_enough(patients :: List<Patient>, level :: (Int, Int)) -> Bool do
  let sizes = patients.map(fn patient -> blur(patient, level) end).frequencies().values()
  sizes.filter(fn n -> n < smallest_group end).sum() * 20 <= patients.length()
end

pub fn run(size :: Int) -> String do
  let text = "name,age,postcode,sex,diagnosis\n" <> (0..size).map(patient_line).join("\n")
  let patients = for row in Csv.rows(text).unwrap() do
    Patient {
      age: row.get("age").to_int().unwrap(),
      postcode: row.get("postcode"),
      sex: row.get("sex"),
      diagnosis: row.get("diagnosis")
    }
  end
  let level = levels.find(fn level -> good_enough(patients, level) end).unwrap_or(levels.last())
  let groups = patients.group_by(fn patient -> blur(patient, level) end)
  let rows = for {key, members} in groups when members.length() >= smallest_group do
    let (ages, area, sex) = key
    members.map(fn patient -> [ages, area, sex, patient.diagnosis] end)
  end
  Csv.encode(["age", "postcode", "sex", "diagnosis"] :: rows.flatten().sort())
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
