"""The optimizer. `pipeline` lists all passes in order, including those that run during lowering.

linking                 the protocol of the passes that cross module boundaries
cloning                 gives known callers a private copy of a public function
ownership               updates uniquely owned values in place
unboxing                replaces persistent collections with native ones
bare_results            returns the payload of `Ok` and `Some` without its wrapper
join_bytes              joins the Bytes that a loop appends only once
lazy_split              splits long strings lazily
inline_send             inlines the mailbox append of `send` in loops

Two rules keep the passes sound. A pass identifies an operation by the facts that lowering recorded
(`meshc.lower.pyast.facts`), never by an attribute's name alone. A pass deletes or moves an
assignment only if `meshc.lower.pyast.liveness` allows it.
"""
