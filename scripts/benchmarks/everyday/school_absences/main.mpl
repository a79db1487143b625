# Compute attendance, absence spells and warning letters from a school register in CSV.
from Attendance import record, score
from Sample import days, register

fn summary(form :: String, records :: List<Record>) -> List<String> do
  let possible = records.length() * days()
  let attended = possible - records.map(fn r -> r.absent end).sum()
  let letters = records.count(fn r -> r.unexcused >= 3 or r.late >= 4 end)
  let worst = records.max_by(score).unwrap()
  [form, "${attended * 100 / possible}%", "${letters}", worst.pupil, "${score(worst)}"]
end

pub fn run(size :: Int) -> String do
  let forms = Csv.parse(register(size)).unwrap().tail().map(record).group_by(fn r -> r.form end)
  let rows = forms.keys().sort().map(fn form -> summary(form, forms.get(form)) end)
  Csv.encode(["form", "attendance", "letters", "most away", "score"] :: rows)
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
