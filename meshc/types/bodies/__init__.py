"""Type checking for the bodies of impls, services, entities, supervisors and workflows."""
