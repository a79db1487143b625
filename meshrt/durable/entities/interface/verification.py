"""The checks of `meshc store verify`.

Entities do not know the contents of journals and run rows. A subclass of `Verifier` checks them by
overriding `arguments_problem` and `check_journal`.
"""

from meshrt.durable.entities.admin.verification import Finding, StoredEntity, Verifier, term_problem

__all__ = ["Finding", "StoredEntity", "Verifier", "term_problem"]
