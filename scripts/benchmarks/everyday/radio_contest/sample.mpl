# Sample logs.
let prefixes = ["DL", "G", "F", "OH", "EA", "JA", "VK"]

let bands = [80, 40, 20, 15]

fn call_sign(n :: Int) -> String = "${prefixes.get(n % 7)}${n % 10}X${String.from_codes([65 + n % 26])}"

fn log_line(band :: Int, minute :: Int, other :: String, own :: String) -> String do
  let clock = "${"${minute / 60}".pad_start(2, "0")}:${"${minute % 60}".pad_start(2, "0")}"
  "QSO: ${band}m ${clock} ${other} de ${own}"
end

pub fn both_sides(n :: Int) -> List<String> do
  let caller = call_sign(n % 37)
  let called = call_sign((n % 37 + 1 + n * 11 % 31) % 37)
  let band = bands.get(n / 3 % 4)
  let minute = n * 7 % 1400
  let answer = if n % 13 == 0 do
    "SOAPBOX: lost ${caller} in the noise"
  else
    log_line(band, minute + n * n % 7, caller, called)
  end
  [log_line(band, minute, called, caller), answer]
end
