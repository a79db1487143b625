"""The registration protocol for global names.

As in OTP's `global`, each name has a lock on every node. The home node of the process registers the
name in three steps:

1. It locks the name on the *boss*, the node with the lowest name (possibly itself), and waits in
   the queue there. Rivals with the same view of the cluster are serialized here and cannot
   deadlock.
2. It locks the name on all other nodes in parallel, without queueing. If an attempt with a
   different view holds a lock, it releases all locks and retries after a backoff.
3. It commits: it adds the entry and sends it to every connected node, which adds it and releases
   its lock. Once all have confirmed, the name resolves everywhere and the call returns 0.

A node that already has the name denies the lock. If this node also knows the holder, the name is
taken. Otherwise one of the two nodes is out of date, and the attempt is retried. A lost node no
longer has a vote.

Unresponsive nodes (see `suspected_peers`) are skipped, provided that a majority has granted the
lock. Only one of two rivals can have a majority, and a node that recovers must consult the others
before it can register the name. Without a majority, rivals cannot be ruled out, so the name stays
undecided until the nodes respond or are lost.

Requests for a remote process are forwarded to its home node. When a partition heals, entries from
the two sides can conflict without any vote. `GlobalNames.merge_entry` resolves that.
"""

from collections import deque
from collections.abc import Callable
from itertools import count

from meshrt.cluster.state.effects import Emit, Notify, Report, Resolve, Transmit
from meshrt.cluster.state.name_ballots import Ballot, Ballots, Phase, ResultCallback
from meshrt.cluster.state.name_forwarding import ForwardedRequests
from meshrt.cluster.state.name_locks import NameLocks
from meshrt.cluster.state.name_table import NameTable, conflict_order, is_global_name
from meshrt.cluster.state.session import Session, Sessions
from meshrt.cluster.state.suspected_peers import INTERVAL, SuspectedPeers
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    Entry,
    HomeReply,
    Message,
    RegisterAbort,
    RegisterAtHome,
    RegisterCommit,
    Registered,
    RegisterRequest,
    RegisterVote,
    RegistrySync,
    Unregister,
    UnregisterAtHome,
)

DONE, DENIED, UNDECIDED = 0, 1, 2
"""The return codes of `Global.register` and `Global.unregister`."""

BACKOFF = 0.01
"""The first retry delay in seconds. It is multiplied by the node's rank to separate rivals."""
MAX_BACKOFF = 0.2
MAX_BALLOTS = 256
"""The maximum number of concurrent ballots per node. Further registrations are queued."""
SYNC_CHUNK = 1024


class GlobalNames:
    """The global name registry of one node.

    Args:
        alive: Returns whether the local process with a given number is alive.
        epoch: The offset in nanoseconds from the driver's time to Unix time.
        timeout: The timeout of one vote, in seconds.
    """

    def __init__(
        self,
        emit: Emit,
        sessions: Sessions,
        alive: Callable[[int], bool],
        epoch: int,
        timeout: float,
    ) -> None:
        self.table = NameTable(sessions.own_name)
        self.conflicts = 0
        self._creation = 0
        self._emit = emit
        self._sessions = sessions
        self._alive = alive
        self._epoch = epoch
        self._timeout = timeout
        self._locks = NameLocks()
        self._ballots = Ballots()
        self._waiting: deque[Ballot] = deque()
        self._beginning = False
        self._decided_at = 0.0
        # The home node applies its own timeout. The extra time allows its reply to arrive.
        self._forwarded = ForwardedRequests(emit, 2 * timeout)
        self._suspected = SuspectedPeers(emit, sessions)
        self._next_check_at = 0.0
        self._numbers = count(1)

    def rename(self, home: str, creation: int, now: float) -> None:
        """Change this node's identity when it starts or stops. It must have no sessions."""
        waiting, self._waiting = self._waiting, deque()
        for ballot in waiting:
            ballot.on_result(UNDECIDED)
        for ballot in self._ballots.running():
            self._finish(ballot, UNDECIDED, now)
        self._creation = creation
        self.table.rename_home(home, creation)

    # ----------------------------------------------------------- local operations

    def register(self, name: str, pid: PidTriple, key: int, now: float) -> None:
        """Register `name`, and resolve `key` with the result.

        The result is 0 once every node has the name, 1 if it is taken, and 2 if it is undecided.
        """
        if not name or self.table.whereis(name) is not None:
            self._emit(Resolve(key, DENIED))
        elif pid.node == self.table.home and pid.creation == self._creation:
            on_reply = self._resolver(key)
            self._begin(name, pid.number, self.table.home, on_reply, now)
        else:
            session = self._session_of(pid)
            if session is None:
                self._emit(Resolve(key, DENIED))
                return
            request = self._request_from_home(session, key, now)
            message = RegisterAtHome(request, name, pid.number)
            self._emit(Transmit(session.connection, message))

    def unregister(self, name: str, key: int, now: float) -> None:
        """Unregister `name`, and resolve `key` with the result.

        The result is 0 once every node has removed the name, 1 if it is not registered, and 2 if
        its home node does not reply in time.
        """
        entry = self.table.whereis(name)
        if entry is None:
            self._emit(Resolve(key, DENIED))
        elif entry.home == self.table.home:
            self._take_back(entry, self._resolver(key), now)
        else:
            session = self._sessions.find(entry.home)
            if session is None:
                self._emit(Resolve(key, DENIED))
                return
            request = self._request_from_home(session, key, now)
            message = UnregisterAtHome(request, name, entry.registration)
            self._emit(Transmit(session.connection, message))

    def process_exited(self, number: int, now: float) -> None:
        """Release the names of an exited local process, before its links and monitors are
        notified.
        """
        for ballot in self._ballots.of_process(number):
            if ballot.phase is not Phase.CONFIRMING:
                self._finish(ballot, DENIED, now)
        for name in self.table.names_of(number):
            entry = self.table.own_entry(name)
            if entry is not None:
                self._withdraw(entry)

    # ------------------------------------------------------------------ session events

    def on_session_opened(self, session: Session) -> None:
        """Send a snapshot of this node's names to a new peer."""
        entries = self.table.own_entries()
        pieces = [entries[i : i + SYNC_CHUNK] for i in range(0, len(entries), SYNC_CHUNK)] or [[]]
        for piece in pieces:
            sync = RegistrySync(tuple(piece), piece is pieces[-1])
            self._emit(Transmit(session.connection, sync))

    def on_session_closed(self, session: Session, now: float) -> None:
        """Remove the entries, locks and votes of a lost peer."""
        self.table.remove_home(session.name)
        for name, holder in self._locks.held_by_node(session.name):
            self._unlock(name, holder, now)
        self._forwarded.on_session_closed(session, UNDECIDED)
        for ballot in self._ballots.running():
            if session.name in ballot.voters or session.name in ballot.awaited:
                ballot.voters.pop(session.name, None)
                ballot.awaited.discard(session.name)
                self._advance_ballot(ballot, now)

    def receive(self, session: Session, message: Message, now: float) -> None:
        """Handle a registry message. Ignore any other kind of message."""
        match message:
            case RegisterRequest():
                self._vote(session, message)
            case RegisterVote():
                self._count_vote(session, message, now)
            case RegisterCommit():
                self.merge_entry(session, message.entry)
                self._unlock(message.entry.name, (session.name, message.ballot), now)
                self._emit(Transmit(session.connection, Registered(message.ballot)))
            case RegisterAbort():
                self._unlock(message.name, (session.name, message.ballot), now)
            case Registered():
                self._on_confirmed(session.name, message.ballot, now)
            case Unregister():
                self.table.remove(session.name, message.name, message.registration)
                if message.ballot:
                    self._emit(Transmit(session.connection, Registered(message.ballot)))
            case RegistrySync():
                for entry in message.entries:
                    self.merge_entry(session, entry)
                if message.last:
                    self._sessions.on_synced(session, now)
            case RegisterAtHome():
                on_reply = self._replier(session, message.request)
                name, number = message.name, message.number
                if not is_global_name(name) or self.table.whereis(name) is not None:
                    on_reply(DENIED)
                else:
                    self._begin(name, number, session.name, on_reply, now)
            case UnregisterAtHome():
                on_reply = self._replier(session, message.request)
                local_entry = self.table.own_entry(message.name)
                if local_entry is None or local_entry.registration != message.registration:
                    on_reply(DENIED)
                else:
                    self._take_back(local_entry, on_reply, now)
            case HomeReply():
                code = message.code if message.code in (DONE, DENIED) else UNDECIDED
                self._forwarded.on_reply(message.request, session, code, now)

    def merge_entry(self, session: Session, entry: Entry) -> None:
        """Merge an entry from a peer.

        If a local process has the same name, the older registration wins. The home node of the
        newer one withdraws it. Both home nodes log the conflict.
        """
        pid = entry.pid
        if entry.home != session.name or not is_global_name(entry.name):
            return
        if (pid.node, pid.creation) != (session.name, session.creation):
            return
        self.table.add(entry)
        local_entry = self.table.own_entry(entry.name)
        if local_entry is None:
            return
        winner, loser = sorted((local_entry, entry), key=conflict_order)
        outcome = (
            f"{winner.home} registered {local_entry.name} first and retains it, "
            f"{loser.home} loses it"
        )
        self.conflicts += 1
        self._emit(Report(f"global name conflict: {outcome}"))
        if loser is local_entry:
            self._withdraw(local_entry)
            self._emit(Notify(local_entry.pid.number, "global_conflict", local_entry.name))

    # --------------------------------------------------------------------------- time

    def tick(self, now: float) -> None:
        """Process ballot timeouts and retries, and check for unresponsive peers."""
        for ballot in self._ballots.due(now):
            if ballot.deadline <= now:
                self._overdue(ballot, now)
            elif ballot.phase is Phase.PAUSE:
                self._attempt(ballot, now)
        self._forwarded.tick(now, UNDECIDED)
        if self._ballots and self._next_check_at <= now:
            self._check_peers(now)

    def _check_peers(self, now: float) -> None:
        """Check for unresponsive peers, and advance the ballots that were waiting for them."""
        self._next_check_at = now + INTERVAL
        if self._suspected.check_peers(now):
            for ballot in self._ballots.running():
                if ballot.phase is not Phase.PAUSE:
                    self._advance_ballot(ballot, now)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        check_at = self._next_check_at if self._ballots else None
        times = (self._ballots.next_deadline(), self._forwarded.next_deadline(), check_at)
        return min((time for time in times if time is not None), default=None)

    # ------------------------------------------------------------- the registering side

    def _begin(
        self, name: str, number: int, registrar: str, on_reply: ResultCallback, now: float
    ) -> None:
        if not self._alive(number):
            on_reply(DENIED)
            return
        registration = next(self._numbers)
        home = self.table.home
        pid = PidTriple(home, self._creation, number)
        stamp = self._epoch + int(now * 1e9)
        entry = Entry(name, pid, home, registrar, registration, stamp)
        self._waiting.append(Ballot(registration, entry, on_reply, now))
        self._begin_next(now)

    def _begin_next(self, now: float) -> None:
        """Start queued registrations, up to the concurrency limit."""
        if self._beginning:
            # A ballot finished synchronously. The loop in the outer call uses the free slot.
            return
        self._beginning = True
        while self._waiting and len(self._ballots) < MAX_BALLOTS:
            ballot = self._waiting.popleft()
            if self._alive(ballot.entry.pid.number):
                self._run(ballot, now)
                self._attempt(ballot, now)
            else:
                ballot.on_result(DENIED)
        self._beginning = False

    def _run(self, ballot: Ballot, now: float) -> None:
        if not self._ballots:
            self._next_check_at = now + INTERVAL
        ballot.deadline = now + self._timeout
        self._ballots.add(ballot)

    def _attempt(self, ballot: Ballot, now: float) -> None:
        if self.table.whereis(ballot.entry.name) is not None:
            self._finish(ballot, DENIED, now)
            return
        self._ballots.remove(ballot)
        ballot.number = next(self._numbers)
        self._ballots.add(ballot)
        ballot.attempts += 1
        ballot.phase = Phase.COORDINATOR
        self._request(ballot, self._members()[:1], now)

    def _advance_ballot(self, ballot: Ballot, now: float) -> None:
        """Advance to the next phase once all responsive nodes have replied."""
        if ballot.awaited and not self._suspected.all_suspected(ballot.awaited):
            return
        if ballot.phase is Phase.COORDINATOR:
            members = self._members()
            if len(ballot.awaited) < len(ballot.voters):
                ballot.phase = Phase.OTHERS
                # Include unresponsive nodes again, without queueing, since they may grant locks in
                # any order.
                granted = ballot.voters.keys() - ballot.awaited
                self._request(ballot, [name for name in members if name not in granted], now)
            else:
                # The boss is lost or unresponsive, so try the next node.
                left = [name for name in members if name not in ballot.voters]
                self._request(ballot, left[:1], now)
        elif ballot.phase is Phase.OTHERS:
            if ballot.has_quorum():
                self._commit(ballot, now)
        elif ballot.phase is Phase.CONFIRMING:
            self._finish(ballot, DONE, now)

    def _request(self, ballot: Ballot, names: list[str], now: float) -> None:
        """Request the lock from the nodes in `names`. This node's own vote counts immediately."""
        ballot.voters.update(dict.fromkeys(names))
        ballot.awaited.update(names)
        wait = ballot.phase is Phase.COORDINATOR
        for name in names:
            session = self._sessions.find(name)
            if session is not None:
                request = RegisterRequest(ballot.number, ballot.entry, wait)
                self._emit(Transmit(session.connection, request))
        local_node = self.table.home
        if local_node in names:
            held = self._locks.acquire(ballot.entry.name, (local_node, ballot.number), wait=wait)
            if held is False:
                self._retry_later(ballot, now)
                return
            if held:
                ballot.awaited.discard(local_node)
        self._advance_ballot(ballot, now)

    def _count_vote(self, session: Session, vote: RegisterVote, now: float) -> None:
        ballot = self._ballots.get(vote.ballot)
        if ballot is None or session.name not in ballot.awaited:
            return
        if ballot.phase not in (Phase.COORDINATOR, Phase.OTHERS):
            return
        ballot.awaited.discard(session.name)
        if vote.granted:
            self._advance_ballot(ballot, now)
        elif vote.holder is not None and self.table.whereis(ballot.entry.name) is not None:
            self._finish(ballot, DENIED, now)
        else:
            self._retry_later(ballot, now)

    def _retry_later(self, ballot: Ballot, now: float) -> None:
        self._release(ballot, now)
        ballot.phase = Phase.PAUSE
        rank = 1 + self._members().index(self.table.home)
        pause = min(BACKOFF * rank * ballot.attempts, MAX_BACKOFF)
        self._ballots.wake(ballot, now + pause)

    def _commit(self, ballot: Ballot, now: float) -> None:
        entry = ballot.entry
        if ballot.deadline <= now:
            # This node was stalled, and its peers may have proceeded without it.
            self._overdue(ballot, now)
            return
        if self.table.whereis(entry.name) is not None or not self._alive(entry.pid.number):
            self._finish(ballot, DENIED, now)
            return
        self.table.add(entry)
        ballot.phase = Phase.CONFIRMING
        # The name is decided. Restart the timeout, so that responsive nodes can confirm however
        # long the vote took.
        ballot.deadline = now + self._timeout
        self._ballots.wake(ballot, ballot.deadline)
        for session in self._sessions.all():
            ballot.awaited.add(session.name)
            commit = RegisterCommit(ballot.number, entry)
            self._emit(Transmit(session.connection, commit))
        ballot.voters.clear()
        self._unlock(entry.name, (self.table.home, ballot.number), now)
        self._advance_ballot(ballot, now)

    def _on_confirmed(self, name: str, number: int, now: float) -> None:
        ballot = self._ballots.get(number)
        if ballot is not None and ballot.phase is Phase.CONFIRMING:
            ballot.awaited.discard(name)
            self._advance_ballot(ballot, now)

    def _overdue(self, ballot: Ballot, now: float) -> None:
        if ballot.phase is Phase.CONFIRMING:
            self._finish(ballot, DONE, now)
            return
        missing = ", ".join(sorted(ballot.awaited - {self.table.home})[:3])
        reason = f"no response from {missing}" if missing else "competing registrations"
        text = f"global name {ballot.entry.name} undecided after {self._timeout:g} s: {reason}"
        self._emit(Report(text))
        since = now - self._timeout
        if self._decided_at <= since:
            # No ballot is making progress, so fail the queued ones that have waited as long.
            while self._waiting and self._waiting[0].since <= since:
                self._waiting.popleft().on_result(UNDECIDED)
        self._finish(ballot, UNDECIDED, now)

    def _finish(self, ballot: Ballot, code: int, now: float) -> None:
        self._ballots.remove(ballot)
        if code != UNDECIDED:
            self._decided_at = now
        ballot.on_result(code)
        self._release(ballot, now)
        self._begin_next(now)

    def _release(self, ballot: Ballot, now: float) -> None:
        voters, ballot.voters = ballot.voters, {}
        ballot.awaited.clear()
        for name in voters:
            session = self._sessions.find(name)
            if session is not None:
                abort = RegisterAbort(ballot.number, ballot.entry.name)
                self._emit(Transmit(session.connection, abort))
        if self.table.home in voters:
            self._unlock(ballot.entry.name, (self.table.home, ballot.number), now)

    def _take_back(self, entry: Entry, on_reply: ResultCallback, now: float) -> None:
        """Remove a local entry, and call `on_reply` once all peers have confirmed."""
        ballot = Ballot(next(self._numbers), entry, on_reply, now, Phase.CONFIRMING)
        self._run(ballot, now)
        ballot.awaited.update(session.name for session in self._sessions.all())
        self._withdraw(entry, ballot.number)
        self._advance_ballot(ballot, now)

    def _withdraw(self, entry: Entry, ballot: int = 0) -> None:
        self.table.remove(entry.home, entry.name, entry.registration)
        message = Unregister(ballot, entry.name, entry.registration)
        for session in self._sessions.all():
            self._emit(Transmit(session.connection, message))

    # ------------------------------------------------------------------ the voting side

    def _vote(self, session: Session, request: RegisterRequest) -> None:
        name = request.entry.name
        holder = self.table.whereis(name)
        granted: bool | None = False
        if holder is None and is_global_name(name):
            lock = (session.name, request.ballot)
            granted = self._locks.acquire(name, lock, wait=request.wait)
        if granted is not None:
            vote = RegisterVote(request.ballot, granted, holder)
            self._emit(Transmit(session.connection, vote))

    def _unlock(self, name: str, holder: tuple[str, int], now: float) -> None:
        """Release a lock and grant it to the next queued attempt. If the name is taken, deny
        them.
        """
        heir = self._locks.release(name, holder)
        while heir is not None:
            node, number = heir
            taken = self.table.whereis(name)
            if node == self.table.home:
                ballot = self._ballots.get(number)
                if ballot is not None and taken is None:
                    ballot.awaited.discard(node)
                    self._advance_ballot(ballot, now)
                    return
                if ballot is not None:
                    self._finish(ballot, DENIED, now)
                    return
            else:
                session = self._sessions.find(node)
                if session is not None:
                    vote = RegisterVote(number, taken is None, taken)
                    self._emit(Transmit(session.connection, vote))
                    if taken is None:
                        return
            heir = self._locks.release(name, heir)

    # ------------------------------------------------------------------------- helpers

    def _members(self) -> list[str]:
        return sorted([self.table.home, *(session.name for session in self._sessions.all())])

    def _session_of(self, pid: PidTriple) -> Session | None:
        session = self._sessions.find(pid.node)
        return session if session is not None and session.creation == pid.creation else None

    def _request_from_home(self, session: Session, key: int, now: float) -> int:
        request = next(self._numbers)
        self._forwarded.begin(request, session, key, now)
        return request

    def _resolver(self, key: int) -> ResultCallback:
        return lambda code: self._emit(Resolve(key, code))

    def _replier(self, session: Session, request: int) -> ResultCallback:
        return lambda code: self._emit(Transmit(session.connection, HomeReply(request, code)))
