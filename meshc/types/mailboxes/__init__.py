"""Checks of the mailboxes that closures use, which run after inference."""
