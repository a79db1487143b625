fn name_of(user) = Json.as_string(Json.object_get(user, "name")?)

fn main() do
  let order = Json.parse(""" { "items": [{"name": "tea\\n", "b": 1.50}, null], "paid": true } """)?
  let items = Json.object_get(order, "items")?
  println("${Json.array_length(items)} ${Json.array_get(items, 0)} ${Json.array_get(items, 1)}")
  println("${name_of(Json.array_get(items, 0)?) == Ok("tea\n")} ${name_of(json { name: "Ada" })}")
  println("${Json.array_get(items, 5)} ${Json.array_get(items, -1)}")
  println("${Json.object_get(order, "due")} ${Json.object_get(items, "0")}")
  println("${Json.array_get(order, 0)} ${Json.array_length(order)}")
  println("${order.object_get("paid")?.as_bool()} ${JSON.array_length(items)}")
  let literal = json { size: 2.0, tags: ["a"], note: nil }
  println("${Json.as_int(literal.object_get("size")?)} ${literal.object_get("note")?.is_null()}")

  let texts = ["\"7\"", "7", "1e3", "7.5", "9223372036854775808", "1e999", "false", "null", "[]"]
  for text in texts do
    let value = Json.parse(text)?
    let half = Json.as_float(value).map(fn x -> x > 7.25 end)
    println("${text}: ${Json.as_string(value)} ${Json.as_int(value)} ${half}")
    println("  ${Json.as_bool(value)} ${Json.is_null(value)}")
  end
  println("${Json.is_null(" null ")} ${Json.as_int(" 7 ")} ${Json.as_bool(" [] ")}")

  for text in ["""{"a": ""}""", """{"a": 1}""", """{"a": null}""", "{}", """["a"]""", "{"] do
    println("${Json.is_string(text, "a")}")
  end

  for text in ["abc", "", "\"", "\"a\"b\"", "\"a\nb\"", "007", "²", "0"] do
    println("${Json.as_string(text)} ${Json.as_int(text)} ${Json.as_bool(text)}")
  end
  Ok(())
end
