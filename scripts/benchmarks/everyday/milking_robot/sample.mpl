# A sample log.
let herd = 37

pub fn log_line(n :: Int) -> String do
  let cow = n * 11 % herd
  let day = n / (2 * herd)
  let start = "day ${day} | cow DE${4100 + cow}"
  if n % 29 == 0 do
    return "${start} | REFUSED | too soon after the last visit"
  end
  let loss = if cow % 6 == 0 do
    Math.min(day * 350, 7000)
  else
    0
  end
  let readings = for teat in 0..4 do
    let raised = if cow % 5 == 0 and teat == cow % 4 do
      n % 17
    else
      0
    end
    "${48 + (n + teat * 3) % 7 + raised}"
  end
  "${start} | MILKED | ${11000 + cow * 90 + n * n % 1300 - loss} g | ${readings.join("/")}"
end
