struct point do
  x :: Int
end

fn number(n :: int) = n

fn numbers(items :: [Int]) = items

fn lowercase(p :: point) = p

fn enclosed(p :: (point)) = p.x

fn read(_ :: string) = string

actor counter(n :: int) do
  ()
end

fn foreign(b :: boolean) = b

fn main() = ()
