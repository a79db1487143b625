# Sample signs.
pub fn sign(n :: Int) -> String do
  let weekdays = ["Mo-Fr", "Mo-Sa", "Tu-Fr", "Mo,Tu,Th-Sa", "Sa-We"].get(n % 5)
  let hours = if n % 3 == 0 do
    "0${7 + n % 2}:30-12:30,14:00-${17 + n % 4}:00"
  else
    "0${6 + n % 4}:00-${18 + n % 8}:15"
  end
  let extra = ["Sa 09:00-13:00", "We off", "Su 10:00-16:00; Mo off", "Th 09:00-21:00"].get(
    n % 7 % 4
  )
  let slip = if n % 19 == 0 do
    "; Sun 11:00-15:00"
  else if n % 23 == 0 do
    "; Fr 9-17"
  else
    ""
  end
  "${weekdays} ${hours}; ${extra}${slip}"
end
