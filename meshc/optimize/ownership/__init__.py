"""Ownership analysis: updates uniquely owned values in place, also across function calls.

    fn chain(n, memo) do                            def chain(n, memo):
      …                                                 …
      let (steps, memo) = chain(next(n), memo)          steps, memo_2 = chain(next_(n), memo)
      (steps + 1, memo.put(n, steps + 1))               memo_2.entries[n] = steps + 1
    end                                                 return (steps + 1, memo_2)

This is the aggregate update problem (Hudak and Bloss, 1985). The analysis resembles Rust's move
checking, but it never reports an error. The last read of a value moves it. Any other read makes
the value shared, and updates of a shared value stay persistent. The analysis runs on the generated
functions. Unsupported code shares every value that it touches.

ops                the instructions of the analysis's IR
known_calls        the ownership semantics of known runtime calls
cfg_builder        the control-flow graph of a function
liveness           backward analysis of the values that a function or its callers read again
sharing            forward analysis of the values that are shared
linked_flows       analyses the functions of several modules together
failures           the steps after which a panic is possible
service_state      in-place updates of the tables in the state of a plain service or an actor
row_updates        in-place updates of the collections in a list
rewrite            rewrites updates of uniquely owned values
dict_updates       map and set updates as statements on a dict
"""
