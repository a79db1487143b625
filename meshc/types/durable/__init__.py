"""The checks of entities, views and workflows that infer no types.

stored_members  collisions between stored names
options         the options of `@step`, `@workflow` and `@sharded`
entity_rules    the rules for the code of an entity
changing_calls  the rules for requests that change an entity
step_requests   the arguments that a step passes to an entity
continued_states the literals that keep the unknown fields of a state
views           the rules for the relation of a view
determinism     the rules for the bodies of workflows and views
"""
