# A backoff must be positive, and at most its maximum.
supervisor Zero do
  backoff: 0
end

supervisor Reversed do
  backoff: 200
  max_backoff: 100
end

supervisor OnlyMaximum do
  max_backoff: 100
end

fn main() = ()
