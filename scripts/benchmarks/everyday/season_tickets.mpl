# Find each commuter's cheapest mix of day, week and month tickets by dynamic programming.
struct Ticket do
  name :: String
  days :: Int
  cents :: Int
end

# The minimum cost of travel up to a given day, and the ticket that expires on that day.
struct Entry do
  cents :: Int
  ticket :: Ticket?
end

let day_ticket = Ticket {
  name: "day",
  days: 1,
  cents: 880
}

let tickets = [
  day_ticket,
  Ticket {
    name: "three-day",
    days: 3,
    cents: 2150
  },
  Ticket {
    name: "week",
    days: 7,
    cents: 3650
  },
  Ticket {
    name: "month",
    days: 30,
    cents: 13400
  }
]

let period = 120

fn travels(commuter :: Int, day :: Int) -> Bool do
  let on_leave = (day + commuter * 11) % 67 < 9
  let at_home = (day * day + commuter * 7 + day) % 11 < commuter % 6
  day % 7 < 5 and not on_leave and not at_home
end

fn cheapest(diary :: List<Bool>) -> List<Entry> do
  diary.reduce(
    [
      Entry {
        cents: 0,
        ticket: None
      }
    ],
    fn (table, travelling) ->
      if travelling do
        let total = fn (ticket :: Ticket) ->
          table.get(Math.max(0, table.length() - ticket.days)).cents + ticket.cents
        end
        let best = tickets.min_by(total).unwrap()
        table.append(Entry {
          cents: total(best),
          ticket: Some(best)
        })
      else
        table.append(Entry {
          cents: table.last().cents,
          ticket: None
        })
      end
    end
  )
end

fn purchases(table :: List<Entry>, day :: Int, bought :: List<String>) -> List<String> do
  if day <= 0 do
    return bought
  end
  case table.get(day).ticket do
    Some(ticket) -> purchases(table, day - ticket.days, ticket.name :: bought)
    None -> purchases(table, day - 1, bought)
  end
end

fn advice(commuter :: Int) -> String do
  let diary = (0..period).map(fn day -> travels(commuter, day) end)
  let table = cheapest(diary)
  let saved = diary.count(fn travelling -> travelling end) * day_ticket.cents - table.last().cents
  let counts = for (name, count) in purchases(table, period, []).frequencies().to_list().sort() do
    "${count} ${name}"
  end
  "commuter ${commuter}: ${counts.join(", ")} for ${table.last().cents}, which saves ${saved}"
end

pub fn run(size :: Int) -> String = (0..size).map(advice).join("\n")

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
