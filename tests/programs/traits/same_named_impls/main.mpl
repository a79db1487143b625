# Impls for types and interfaces that have the same names, also those of built-in traits.
import Billing
import Stock

impl Billing.Show for Billing.Item do
  fn show(self) = "billing"
end

impl Billing.Show for Stock.Item do
  fn show(self) = "stock"
end

impl Stock.Show for Stock.Item do
  fn show(self) = self.count
end

# `Billing.notify` dispatches by class, so its table must hold the impl that this module uses.
impl Handles<Int> for Stock.Item do
  fn handle(self, event) = "number ${event + 1}"
end

impl Handles<String> for Stock.Item do
  fn handle(self, event) = "text " <> event
end

interface Number do
  fn number(self) -> Int
end

interface ToJson do
  fn encoded(self) -> String
end

interface Display do
  fn to_string(self) -> Int
end

impl Number for Stock.Item do
  fn number(self) = 3
end

impl ToJson for Stock.Item do
  fn encoded(self) = "encoded"
end

impl Display for Stock.Item do
  fn to_string(self) = 4
end

fn own(x) = "${x.number()} ${x.encoded()} ${[x]}"

fn forward(handler, event) = handler.handle(event)

actor notifier(handler, event) do
  println(forward(handler, event))
end

fn main() do
  let item = Stock.item()
  println("${Billing.shown(Billing.item())} ${Billing.shown(item)} ${Stock.shown(item)}")
  println("${Billing.notify(item, 1)} ${item.handle("a")} ${own(item)}")
  spawn(notifier, item, 2)
end
