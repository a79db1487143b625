# Validate and clean a table of members, and list the invalid rows with reasons.
struct Member do
  name :: String
  email :: String
  age :: Int
end

fn table(size :: Int) -> String do
  let lines = for n in 0..size do
    let name = if n % 19 == 0 do
      " "
    else
      " aDA  miller${n % 90} "
    end
    let sign = if n % 13 == 0 do
      " at "
    else
      "@"
    end
    let age = if n % 11 == 0 do
      "n/a"
    else
      "${n * 7 % 110}"
    end
    "${name},User${n % 701}${sign}Example.org,${age}"
  end
  lines.join("\n")
end

fn clean_name(text :: String) -> String ! String do
  case text.words() do
    [] -> Err("the name is missing")
    words -> Ok(words.map(String.capitalize).join(" "))
  end
end

fn clean_email(text :: String) -> String ! String do
  case text.split("@") do
    [_, domain] when domain.contains(".") -> Ok(text.to_lower())
    _ -> Err("'${text}' is no address")
  end
end

fn clean_age(text :: String) -> Int ! String do
  let age = text.to_int().ok_or("'${text}' is no number")?
  if age >= 16 and age < 100 do
    Ok(age)
  else
    Err("${age} is out of range")
  end
end

fn member(fields :: List<String>) -> Member ! String do
  case fields do
    [name, email, age] -> Ok(Member {
      name: clean_name(name)?,
      email: clean_email(email)?,
      age: clean_age(age)?
    })
    _ -> Err("three fields are needed")
  end
end

pub fn run(size :: Int) -> String do
  let results = Csv.parse(table(size)).unwrap().map(member)
  let members = results.filter_map(Result.ok).uniq_by(fn one -> one.email end)
  let problems = results.enumerate().filter_map(fn ((i, result)) ->
    case result do
      Ok(_) -> None
      Err(reason) -> Some("line ${i + 1}: ${reason}")
    end
  end)
  let oldest = members.max_by(fn one -> one.age end).unwrap()
  "${members.length()} members, the oldest is ${oldest.name}\n${problems.join("\n")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
