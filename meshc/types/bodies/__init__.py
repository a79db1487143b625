"""Type checking for the bodies of impls, services and supervisors."""
