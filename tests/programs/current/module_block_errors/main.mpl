module Shop do
end

module Main do
end

module Twice do
end

module Twice do
end

pub module Tax do
end

fn main() do
  println("ready")
end
