"""Type inference: Hindley–Milner with let-polymorphism, and traits by dictionary passing.

`infer(scope, typed_before)` checks one module. The modules that it imports must be checked first.

terms            type representation, unification, generalization and printing
environment      symbol tables: declarations, traits, impls, the standard library and local scopes
constraints      constraints on unknown types, and their solver
dictionaries     dictionary passing
matching         decision trees and exhaustiveness checking
foreign          checks of `@python` declarations
declarations     collects a module's declarations before any body is checked
resolution       resolves names, methods, operators and conversions to functions
expressions      the typing rules, one topic per file
durable          checks of stored names, options, entities, views and the determinism of workflows
bodies           the bodies of impls, services, entities, supervisors, workflows and steps
mailboxes        checks of function values that use a mailbox, and of messages to `Pid<Service>`
infer            the entry point, which runs the phases in order
typed            `TypedModule`, the result
inference_cache  reuses results when a module is checked again
invalidation     finds the cached results that depend on a changed declaration
main_check       checks that a program has a `main` function
untyped_values   detects values that escape the type checker, for crash reports

A *trait* is a user-defined `interface`, or a built-in one such as `Eq`. A *bound* is a constraint
on a type variable, such as "implements `Eq`". A *scheme* is a polymorphic type, with its quantified
variables and their bounds. A *group* is a set of mutually recursive definitions, whose types are
inferred together.
"""

from meshc.types.infer import infer

__all__ = ["infer"]
