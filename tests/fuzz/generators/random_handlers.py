"""Generator of services whose handlers update tables, let them escape, and panic.

The state has maps and a set at several depths. `main` keeps some replies and arguments, and prints
them after later updates. Most updates qualify for `meshc.optimize.ownership.service_state`.
"""

from random import Random

_PRELUDE = """\
struct Inner do
  b :: Map<Int, Int>
  tags :: Set<Int>
end

struct State do
  a :: Map<Int, Int>
  inner :: Inner
  rows :: Map<Int, Map<Int, Int>>
  count :: Int
end

fn table(n :: Int) -> Map<Int, Int> = Map.from_list(for i in 0..n do (i, i) end)

fn fresh(m :: Map<Int, Int>, n :: Int) -> State do
  State { a: m, inner: Inner { b: table(n), tags: Set.new() }, rows: %{0 => table(2)}, count: 0 }
end

fn bump(m :: Map<Int, Int>, k :: Int) -> Map<Int, Int> = m.put(k, m.get_or(k, 0) + 1)

fn checked(m :: Map<Int, Int>, k :: Int) -> Map<Int, Int> ! String do
  if k % 3 == 0 do Err("no") else Ok(m.put(k, 100)) end
end

fn risk(k :: Int) -> Int = 9 / (k - 7)
"""

# The actor makes enough updates to get its own copies of the tables.
_WORKER = """\
actor worker(to :: Pid<Fun() -> String>, s :: State, given :: Map<Int, Int>) do
  receive do
    -1 ->
      let text = "done ${s.count} ${s.a.to_list()} ${s.inner.b.to_list()} ${s.rows.get(0)}"
      send(to, fn -> text end)
    k ->
      let s = UPDATE
      SENT
      worker(to, s, given)
  end
end

fn collect() do
  let text = receive do show -> show() <> "" end
  println(text)
  if not text.starts_with("done") do collect() end
end

fn work(first :: Map<Int, Int>) do
  let p = spawn(worker, self(), fresh(first, 2), first)
  for i in 0..150 do send(p, i % 7) end
  send(p, -1)
  collect()
end
"""

# The next version of the map `M`.
_MAP_UPDATES = [
    *["M.put(k, s.count)", "M.delete(k)"] * 3,
    "M.put(k, 1).put(k + 1, 2)",
    "M.delete(k).put(k, 3)",
    "bump(M, k)",
    "checked(M, k).unwrap_or(M)",
    "(0..k).reduce(M, fn m, i -> m.put(i, k) end)",
    "if k % 2 == 0 do M.put(k, 4) else M end",
    "M.put(k, M.put(k + 1, 0).size())",
    "M.merge(given)",
    "given.put(k, 5)",
]
_STATE_UPDATES = [
    *["%{s | a: UPDATE(s.a), count: s.count + 1}"] * 3,
    *["%{s | inner: %{s.inner | b: UPDATE(s.inner.b)}}"] * 2,
    "State { a: UPDATE(s.a), inner: s.inner, rows: s.rows, count: k }",
    "%{s | inner: Inner { b: s.inner.b, tags: s.inner.tags.add(k).remove(k - 1) }}",
    "%{s | rows: s.rows.put(0, UPDATE(s.rows.get(0)))}",
    "%{s | rows: s.rows.put(0, s.a)}",
    "%{s | a: s.inner.b}",
    "%{s | a: s.inner.b, inner: %{s.inner | b: UPDATE(s.a)}}",
    "%{s | a: given}",
]
_STATEMENTS = ["let kept = s", "let kept = s", "Timer.sleep(0)", "risk(k)", 'println("${s.a}")']
_REPLIES = [
    *("k", "k", "s.a.size()", "risk(k)", "risk(k)", "s", "s.a", "s.inner", "s.inner.b"),
    *("s.inner.tags", "s.rows.get(0)", "kept.a", "s.a.put(k, 6)", "s.a.delete(k)"),
]


def random_handlers(random: Random) -> str:
    """Return the source of a program with a service and an actor."""

    def update() -> str:
        before, found, rest = random.choice(_STATE_UPDATES).partition("UPDATE(")
        if not found:
            return before
        end = rest.index(")") + ("get(" in rest)
        return before + random.choice(_MAP_UPDATES).replace("M", rest[:end]) + rest[end + 1 :]

    handlers, uses = [], []
    for number in range(random.randint(2, 4)):
        body = [f"let s = {update()}" for _ in range(random.choice([0, 1, 1, 1, 2]))]
        if random.random() < 0.3:
            body.insert(random.randint(0, len(body)), random.choice(_STATEMENTS))
        is_call = number == 0 or random.random() < 0.7
        body += ["let kept = s"] * ("let kept = s" not in body)
        body.append(f"(s, {random.choice(_REPLIES)})" if is_call else "s")
        head = f"{'call' if is_call else 'cast'} Step{number}(k :: Int, given :: Map<Int, Int>)"
        handlers.append("\n".join([f"{head} do |s|", *body, "end"]))
        uses.append((f"Store.step{number}", is_call))
    size = random.choice([2, 20])
    sent = random.choice(["()", "()", 'if k == 4 do send(to, fn -> "${s}" end) end'])
    worker = _WORKER.replace("UPDATE", update()).replace("SENT", sent)
    main = [f"let first = table({size})", f"let p = Store.start({size}, FIRST)", "Timer.sleep(1)"]
    main[1] = main[1].replace("FIRST", random.choice(["first", "table(3)"]))
    main += ["work(first)"] * (random.random() < 0.4)
    shown = ["first"]
    for number in range(12):
        client, is_call = random.choice(uses)
        # The key 7 makes `risk` panic.
        key = 7 if number == 11 else random.randrange(7)
        use = f"{client}(p, {key}, {random.choice(['first', 'table(1)', 'table(1)'])})"
        if number == 11:
            main += ['println("${Store.state(p)}")', *(f'println("${{{n}}}")' for n in shown)]
        if is_call and random.random() < 0.3:
            shown.append(f"reply{number}")
            use = f"let reply{number} = {use}"
        main.append(use)
    members = ["fn init(n :: Int, m :: Map<Int, Int>) = fresh(m, n)", *handlers]
    members.append("call State() :: State do |s|\n(s, s)\nend")
    main.append('println("${Store.state(p)}")')
    return "\n".join(
        [_PRELUDE, worker, "service Store do", *members, "end\n", "fn main() do", *main, "end\n"]
    )
