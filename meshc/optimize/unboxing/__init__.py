"""Unboxing: replaces persistent collections with native lists, deques and dicts.

The pass follows collections through private functions, clones, tuples, structs and other
collections:

    fn transpose(board) do                      def transpose(board):
      for x in 0..4 do                              return [
        board.map(fn row -> row.get(x) end)             [row[x] if x < len(row) else item_of(row, x)
      end                                                for row in board]
    end                                                 for x in range(4)]

A runtime `List`, `Map` or `Set` is a *box* around a native collection. The box lets versions share
their items, and the standard library, unknown callers and other processes expect it. But each box
costs an allocation, and most operations on it cost a call.

The pass is a representation analysis (Leroy, 1992) by unification (Steensgaard, 1996) of the
generated functions. All locations between which a value can move have one *shape*, and either all
collections of a shape are boxed or none is. They are boxed if one of them is updated while the old
version may be live, or if one escapes to unknown code. Unsupported code counts as unknown code.

shapes             shapes and their unification
inference          infers the shapes of Python statements, expressions and collection operations
deferred           the constraints that are solved after unification
linked_shapes      unifies the shapes of several modules
stdlib_summaries   the shapes of standard library calls
rewrite            applies the result
"""
