"""Values that have one owner are changed in place, also where they are handed from function to
function.

    fn chain(n, memo) do                                def chain(n, memo):
      …                                                     …
      let (steps, memo) = chain(next(n), memo)              steps, memo_2 = chain(next_(n), memo)
      (steps + 1, memo.put(n, steps + 1))                   memo_2.entries[n] = steps + 1
    end                                                     return (steps + 1, memo_2)

This is the aggregate update problem (Hudak and Bloss, 1985), solved as Rust checks moves, but for
that nothing is ever an error: a value that is read for the last time is moved, any other is shared
from then on, and what is shared is copied as ever. It is done on the emitted functions of a module;
whatever is not understood there shares all that it touches.

    steps           the few things that can happen to a value
    vocabulary      what the names and forms of emitted code mean
    flow, graph     a function as a graph of steps
    loans           where a value that has been taken out of its place goes back
    liveness        backwards: what will be read again, here or by a caller
    sharing         forwards: what others have too
    in_place        the statements that change what nobody else has
"""
