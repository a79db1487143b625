fn main() do
  let q = Query.where(Query.from("t"), :a, Some(1))
  let r = Query.where_raw(q, "a = ?", [(1, 2)])
  println("${Query.where_raw(r, 1, [])}")
end
