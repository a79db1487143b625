# Fields that are read after their source variable has been rebound.

struct S do
  xs :: List<Int>
  a :: Int
  s :: String
end

fn id(x :: S) -> S = x

fn run(n :: Int, state :: S) -> S do
  if n == 0 do
    state
  else
    let t2 = %{state | a: n, xs: [] ++ state.xs, s: state.s}
    if t2.a > 8 do
      let t2 = %{t2 | a: List.length(t2.xs), s: "${n}"}
      run(n - 1, %{t2 | xs: List.map([n, 1], fn k -> k + t2.a end), s: t2.s})
    else
      if 9 > t2.a do
        println("${t2.a}")
        case t2.xs do
          [] -> run(n - 1, %{t2 | s: "q"})
          h :: rest when h % 2 == 0 -> run(n - 1, %{t2 |
            a: String.length(t2.s),
            xs: t2.xs,
            s: "${n}"
          })
          h :: _ -> run(n - 1, %{t2 | a: n})
        end
      else
        let st = %{t2 | a: (n - n), xs: List.append(t2.xs, n)}
        case st.xs do
          [] -> run(n - 1, id(st))
          h :: rest when h % 2 == 0 -> run(n - 1, %{st | xs: []})
          h :: _ -> run(n - 1, %{st | xs: st.xs ++ st.xs, s: st.s})
        end
      end
    end
  end
end

fn one(state :: S, n :: Int) -> S do
  if n > n do
    %{state | xs: List.append([n, 1], n), a: n, s: state.s}
  else
    state
  end
end

fn main() do
  let start = S {
    xs: [],
    a: 19,
    s: "z"
  }
  println("${run(1, start)}")
  println("${start}")
  println("${[4, 7, 1, 0].reduce(start, one)}")
  println(
    "${List.reduce([2, 3], S { xs: [3, 4, 5], a: 31, s: "z" }, fn s, n -> %{s | a: s.a} end)}"
  )
  let twice = [[1, 2], [], [3]].reduce(
    S {
      xs: [3, 4, 5],
      a: 43,
      s: "z"
    },
    fn s, ns -> ns.reduce(s, fn s, n -> %{s | s: s.s, xs: List.append(s.xs, s.a)} end) end
  )
  println("${twice} ${start}")
end
