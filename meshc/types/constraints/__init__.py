"""Type constraints and their solver.

solver                      the checker's context: bounds, their resolution and error reporting
rule_table                  the table of typing rules, by node class
errors                      labels and suggestions for type errors
origins                     labels that show where the types of a mismatch come from
traits, json                the types that have each built-in trait
structures                  the parts of a type that get dictionaries, and their trait
impl_lookup                 finds traits by name and impls by type
impl_selection              selects among several impls for one type constructor
signatures                  checks a generic method call against the method that runs
late_checks                 checks the uses of a method that precede its inference
simplification              merges the bounds that a scheme inherits from its callees
coercions                   implicit conversions, such as String to Json
dropped_results             callbacks with a result for a parameter that returns `()`
send_status                 the status of a `send`, where its value is used
json_mixes                  values that mix Json and String where neither is declared
fields, iteration, tuples   the types of fields, items and tuple components
indexing                    the types of `collection[index]`
type_arguments              widens type arguments that receive the pids of different services
value_restriction           the type variables that a `let` of a computed value cannot generalize
monomorphic_lets            the error for a computed `let` that needs a dictionary at two types
preload_columns             the column types of `Repo.preload` rows
dynamic_dispatch            methods that several types or interfaces have
signature_uses              polymorphic uses within a recursive group
stdlib_signatures           the types of standard library functions
sql_values                  the conversion of typed values to SQL parameters
sql_help                    help for type errors in the wrappers of SQL calls
ported_calls                help for calls whose result has another type in the original Mesh
bytes_like                  the "String or Bytes" constraint
"""
