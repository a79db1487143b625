"""Dictionary passing: hidden arguments that describe a generic function's type arguments.

passing            the dictionary parameters of a scheme, and the uses that supply them
elaboration        derives the arguments from the inferred types
built_in_defaults  the library functions that the dictionaries of built-in types hold

Each construct gets its dictionaries in its own way:

* A function, method, actor or supervisor has parameters. So does a `let` of a closure or of a
  function's name.
* Any other `let` has none, and is not generalized over a variable that needs one (E0093). The value
  of an earlier REPL input uses lookup by class.
* A service's `start` stores those for the variables of the pid's type. A request carries those of
  its handler's own variables.
* A call of a method whose interface leaves a type open has a dictionary with only that method
  (`SignatureBound`), because the impl can need dictionaries for the open type. So does a call of a
  method that several interfaces or library types have (`MethodBound`).
* `spawn` of a value with a generic result has one that exists only if the result is a pid, so that
  `spawn` calls the value (`STARTED`).
* A remote start or request sends them by name (`meshrt.process.core.named_dictionaries`).
* The runtime's own operations, such as formatting, get those in `TypedModule.implicit`. Lowering
  wraps an operand together with its dictionary (`meshrt.values.typed`), unless the operand's class
  selects the same code.

The module that needs the dictionary of a known type defines it, so an inherited default method gets
exactly what it requires of that type.

The same mechanism passes four other facts about a type parameter, which lowering derives from the
structure of the type:

* The *encoder* of JSON. Callers pass one for the types that contain `Json` or `DateTime`, whose
  classes do not identify them.
* The *decoder*, also for `Json.decode`, `Json.find` and `Json.pretty`. The type must be known at
  the call, or by the callers of the enclosing function.
* The *zero*, for `Iter.sum` and `List.sum`. A map lookup has the bound too and ignores the zero, so
  that the stored digests of code stay valid.
* The *printed type*, for `Name.of`, `Group.of`, `Signal.of` and `Stream.of` (the bound `Concrete`).
  It must be known, as for a decoder.
"""
