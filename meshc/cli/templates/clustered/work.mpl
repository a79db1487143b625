# Runs once per cluster lifetime, on the first node that claims it.
@cluster pub fn add() -> Int do
  let sum = 1 + 1
  Log.info("1 + 1 = ${sum}")
  sum
end
