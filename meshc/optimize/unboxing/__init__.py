"""Lists, queues, maps and sets that need no versions are Python's own lists, deques and dicts, in
whichever private functions, tuples, structs and other collections of a module they get:

    fn transpose(board) do                              def transpose(board):
      for x in 0..4 do                                      return [[row[x] if x < len(row) else
                                                            item_of(row, x)
        board.map(fn row -> row.get(x) end)                          for row in board] for x in range(4)]
      end
    end

A `List`, `Map` or `Set` of the runtime is a *box* around one of Python's. It is what lets versions
share their items, and it is what the library, other modules and other processes know. But it takes
an object to make one, and a call for most that is done with it.

So this is a representation analysis (Leroy, 1992) by unification (Steensgaard, 1996), of the
emitted functions: all places between which a value can move have one *shape*, and either all
collections of a shape are boxed, or none. They are boxed if one of them gets another version while
the old one may live on, or is handed to code that is not known here. Whatever is not understood
counts as such code.

    shapes          what is known of the values of some places, and when two shapes are one
    inference       the shapes in the statements and expressions of Python
    operations      in calls of the methods and functions that emitted code has for collections
    signatures      in calls of the library
    writer          the code without boxes, of which
    lists, tables   these have the rules
"""
