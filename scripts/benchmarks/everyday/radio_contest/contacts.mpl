# Contacts and their parser.
let entry = ~r/^QSO: (\d+)m (\d\d):(\d\d) (\w+) de (\w+)$/

pub struct Contact do
  band :: Int
  minute :: Int
  other :: String
  own :: String
end

pub fn read_contact(line :: String) -> Contact? do
  let [_, band, hours, minutes, other, own] = Regex.captures(entry, line)?
  Some(Contact {
    band: band.to_int()?,
    minute: hours.to_int()? * 60 + minutes.to_int()?,
    other: other,
    own: own
  })
end
