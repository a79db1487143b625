# Dates, format patterns, time zones, and a receiver of unknown type.
fn second_of(pair) = pair.second()

fn year_of(t) = t.year()

fn show(result :: DateTime ! String) do
  case result do
    Ok(t) -> t.format("%a %d %b %Y, %H:%M")
    Err(reason) -> "no: ${reason}"
  end
end

fn main() do
  println(show(DateTime.parse("31.1.2024 8:05", "%d.%m.%Y %H:%M")))
  println(show(DateTime.parse("30.2.2024", "%d.%m.%Y")))
  println(show(DateTime.parse("2024-07-01 12:00", "%Y-%m-%d %H:%M", "America/New_York")))
  case DateTime.new(2024, 1, 31) do
    Err(reason) -> println(reason)
    Ok(t) -> do
      println("${t.add_months(1).format("%A, %-d %B %Y")} ${t.weekday()} ${year_of(t)}")
      println(
        "${t.format("%H:%M %z %Z", "Asia/Kolkata")} ${t.offset("Asia/Kolkata")} ${t.offset("Nowhere")}"
      )
      println(
        "${t.truncate(:week) |> DateTime.format("%F" |> String.replace("F", "j"))} ${second_of((1, "b"))}"
      )
      let zone = "Europe/" <> "Nowhere"
      println(t.format("%H", zone))
    end
  end
end
