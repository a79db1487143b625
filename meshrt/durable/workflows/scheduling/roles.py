"""Roles: the steps that this node may run, and the reasons why a run waits for another node."""

from meshrt.durable.workflows.registry import STEP_ROLES
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.system.settings import NODE_ROLES, NODE_ROLES_ONLY


class Roles:
    """The roles of this program. A test has all of them, except on a simulated machine."""

    def __init__(self) -> None:
        self._roles = NODE_ROLES.get()
        self._has_all = TEST_MODE.is_active and not self._roles
        self._is_restricted = NODE_ROLES_ONLY.is_enabled()

    def has(self, role: str) -> bool:
        """Return whether this node runs the steps that need `role`, which is "" for none."""
        if not role:
            return self._has_all or not self._is_restricted
        return self._has_all or role in self._roles

    def serves(self, role: str) -> bool:
        """Return whether this node executes those of its own runs that need `role`."""
        # If this build has removed the role, a replay finds the new one. Only the owner does that,
        # or two builds would pass the run back and forth.
        return self.has(role) or (bool(role) and role not in STEP_ROLES)

    def problem(self, role: str) -> str:
        """Return the reason why no node executes the runs that need `role`, or ""."""
        node = CURRENT_NODE.value
        cluster = node.cluster if node is not None else None
        if self.serves(role):
            return ""
        if role and not (cluster and cluster.nodes_with_role(role)):
            return f"no running node has the role `{role}`. Start one with {NODE_ROLES}={role}"
        if not (cluster and cluster.sessions.all()):
            return f"the only node has {NODE_ROLES_ONLY}. Start one without that setting"
        return ""
