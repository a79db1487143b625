import gleam/dict.{type Dict}
import gleam/order.{type Order, Gt}

@external(erlang, "erlang", "length")
pub fn length(of list: List(a)) -> Int

pub fn map(list: List(a), with fun: fn(a) -> b) -> List(b) {
  erlang_map(fun, list)
}

pub fn filter(list: List(a), keeping predicate: fn(a) -> Bool) -> List(a) {
  erlang_filter(predicate, list)
}

pub fn each(list: List(a), f: fn(a) -> b) -> Nil {
  erlang_map(f, list)
  Nil
}

pub fn sort(list: List(a), by compare: fn(a, a) -> Order) -> List(a) {
  erlang_sort(fn(a, b) { compare(a, b) != Gt }, list)
}

pub fn group(list: List(v), by key: fn(v) -> k) -> Dict(k, List(v)) {
  groups_from_list(key, list)
}

@external(erlang, "lists", "map")
fn erlang_map(fun: fn(a) -> b, list: List(a)) -> List(b)

@external(erlang, "lists", "filter")
fn erlang_filter(predicate: fn(a) -> Bool, list: List(a)) -> List(a)

@external(erlang, "lists", "sort")
fn erlang_sort(in_order: fn(a, a) -> Bool, list: List(a)) -> List(a)

@external(erlang, "maps", "groups_from_list")
fn groups_from_list(key: fn(v) -> k, list: List(v)) -> Dict(k, List(v))
