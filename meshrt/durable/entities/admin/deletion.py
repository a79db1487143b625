"""Deletion of entities by an operator, with the effect of `Service.delete()`.

An owner may have the entity in memory, so the way depends on the claim of the entity's shard:

| The shard has | The deletion |
|---|---|
| an owner that commits | stores a `DELETE` message, and withdraws it unless the owner handles it |
| a silent owner | waits for the time of a lease, and evicts the owner |
| no owner | changes the rows itself, unless a previous owner still pins the entity |
"""

import secrets
from array import array
from collections.abc import Collection, Sequence
from contextlib import suppress
from itertools import islice
from typing import Final, NamedTuple

import trio

from meshrt.cluster.terms.stored import UnreadableState, encode_term
from meshrt.durable.entities.admin import messages
from meshrt.durable.entities.pages.terms import extent_of
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.placement import is_pinned
from meshrt.durable.entities.rules.replies import Replies
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.checksums import is_intact, with_checksum
from meshrt.durable.store.interface import DELETE, Message, StateRow, StoreError, StoreUnavailable
from meshrt.durable.store.pace import BATCH, PAGE, POLL_INTERVAL, Progress, yield_lock
from meshrt.durable.store.queries import entity_removal, message_table, state_table
from meshrt.durable.store.queries.message_table import MessageFilter
from meshrt.durable.store.shards import shard_of
from meshrt.durable.store.tables import SqlStore

_CHANGED: Final = "it has changed since it was selected"
_BACKLOG: Final = "older casts are waiting for it. Discard them, or raise --timeout-ms"
_NO_ANSWER: Final = "its owner has not deleted it in time. Run the command again"


class Filter(NamedTuple):
    """The conditions that an entity of `type` must all meet. An empty field matches every entity.

    Attributes:
        prefix: The start of an encoded string key.
    """

    type: str
    keys: Sequence[bytes] = ()
    prefix: bytes = b""
    state_type: str = ""


class Selection:
    """The entities that matched `criteria` when they were read.

    Attributes:
        checksums: The checksum of each entity's row and pages, by key.
        first: The first few entities.
        timers: The number of their named timers, which a deletion removes.
        casts: The number of their other messages, which a deletion keeps.
        leftovers: The ids of their `DELETE` messages, which a killed command has left behind.
    """

    def __init__(self, criteria: Filter) -> None:
        self.criteria = criteria
        self.checksums: dict[bytes, int] = {}
        self.first: list[state_table.Entity] = []
        self.timers = self.casts = 0
        self.leftovers = array("q")


async def select(store: SqlStore, criteria: Filter, limit: int, progress: Progress) -> Selection:
    """Find the matching entities, and keep the details of the first `limit`."""
    selection = Selection(criteria)
    start = criteria.prefix
    while True:
        page = await state_table.list_entities(
            store, criteria.type, start, PAGE, criteria.keys, criteria.prefix
        )
        entities = [entity for entity in page if criteria.state_type in ("", entity.state_type)]
        for entity in entities:
            selection.checksums[entity.key] = await _checksum(store, criteria.type, entity)
        selection.first += entities[: limit - len(selection.first)]
        progress(len(selection.checksums))
        if len(page) < PAGE:
            break
        start = page[-1].key + b"\0"
    async for matches in messages.scan(
        store, MessageFilter(type=criteria.type, keys=criteria.keys)
    ):
        for message in matches:
            if message.key not in selection.checksums:
                continue
            if message.handler == DELETE:
                selection.leftovers.append(message.id)
            elif message.timer is None:
                selection.casts += 1
            else:
                selection.timers += 1
        progress(len(selection.checksums))
    return selection


async def _checksum(store: SqlStore, type: str, entity: state_table.Entity) -> int:
    if extent_of(entity.head) is None:
        return entity.checksum
    # A change of a page can leave the row as it was.
    return entity.checksum + await state_table.checksum_of_pages(store, type, entity.key)


async def forget_ids(store: SqlStore, criteria: Filter, keys: Sequence[bytes]) -> None:
    """Remove the replies to requests with an `id:` for the deleted `keys`.

    If `criteria` selects a whole type, this includes the keys that had no state.
    """
    scopes = [keys[start : start + BATCH] for start in range(0, len(keys), BATCH)]
    for scope in [()] if criteria == Filter(criteria.type) else scopes:
        while await entity_removal.delete_requests(store, criteria.type, scope, BATCH):
            await yield_lock()


class Deletion:
    """The deletion of a selection.

    Args:
        settings: The settings of the program, whose lease decides when an owner is evicted.
        timeout: The seconds without progress after which the waiting entities are given up.
        keeps_changed: Whether to keep an entity whose state has changed since the selection. An
            entity that no longer matches the filter is always kept.

    Attributes:
        deleted: The number of entities that have been deleted.
        skip_reasons: The reason for each key that was given up.
    """

    def __init__(
        self,
        store: SqlStore,
        selection: Selection,
        settings: Settings,
        timeout: float,
        *,
        keeps_changed: bool,
    ) -> None:
        self._store = store
        self._selection = selection
        self._type = selection.criteria.type
        self._timeout = timeout
        self._keeps_changed = keeps_changed
        self._membership = Membership(settings)
        self.deleted = 0
        self.skip_reasons: dict[bytes, str] = {}
        # The commit number with which each member was first seen.
        self._first_seq: dict[int, int] = {}
        # The keys of the batch that have no outcome yet, each with the id of its request or 0.
        self._open: dict[bytes, int] = {}
        # The signature of the requests. It identifies them if the reply to their insertion is lost.
        self._token = secrets.token_hex(8)
        self._may_have_requests = False

    async def run(self, progress: Progress) -> None:
        """Delete the entities. Raises `StoreUnavailable` if a whole batch times out."""
        await messages.discard(self._store, self._selection.leftovers, MessageFilter())
        keys = iter(self._selection.checksums)
        batch = list(islice(keys, BATCH))
        try:
            while batch:
                has_progressed = await self._delete_batch(batch, progress)
                batch = list(islice(keys, BATCH))
                if batch and not has_progressed:
                    raise StoreUnavailable(
                        f"no owner deleted an entity of {self._type} within {self._timeout:g} s"
                    )
        finally:
            if self._may_have_requests:
                with trio.CancelScope(shield=True):
                    await self._clean_up()
        progress(self.deleted)

    async def _delete_batch(self, keys: Sequence[bytes], progress: Progress) -> bool:
        """Give each key an outcome, and return whether any of them had one before the timeout."""
        self._open = dict.fromkeys(keys, 0)
        due = trio.current_time() + self._timeout
        while self._open and trio.current_time() <= due:
            progress(self.deleted)
            before = len(self._open)
            await self._step()
            if len(self._open) < before:
                due = trio.current_time() + self._timeout
            await (trio.sleep(POLL_INTERVAL) if self._open else yield_lock())
        requests = dict(self._open)
        await self._withdraw(requests)
        for key in self._open:
            first = await message_table.first_cast(self._store, self._type, self._shard(key), key)
            has_backlog = first is not None and first < requests[key]
            self.skip_reasons[key] = _BACKLOG if has_backlog else _NO_ANSWER
        self._may_have_requests = False
        return len(self._open) < len(keys)

    async def _step(self) -> None:
        await self._check_requests()
        await self._view()
        await self._withdraw([key for key in self._open if self._owner(key) is None])
        # The rows are read after the view, so they are current if the claims have not changed.
        keys = await self._still_selected([key for key, id in self._open.items() if not id])
        owned = [key for key in keys if self._is_alive(self._owner(key))]
        free = [
            key
            for key in keys
            if self._owner(key) is None and not is_pinned(self._membership, (self._type, key))
        ]
        if free:
            await self._delete_rows(free)
        if owned:
            await self._request(owned)

    def _count_deleted(self, keys: Collection[bytes]) -> None:
        self.deleted += len(keys)
        for key in keys:
            del self._open[key]

    async def _still_selected(self, keys: Sequence[bytes]) -> list[bytes]:
        """Return the keys that are still to be deleted, and close the others."""
        if not keys:
            return []
        selected = []
        for entity in await state_table.find_entities(self._store, self._type, keys):
            is_kept = self._keeps_changed and (
                await _checksum(self._store, self._type, entity)
                != self._selection.checksums[entity.key]
            )
            is_match = self._selection.criteria.state_type in ("", entity.state_type)
            if is_match and not is_kept:
                selected.append(entity.key)
            else:
                self.skip_reasons[entity.key] = _CHANGED
        for key in sorted(set(keys).difference(selected)):
            del self._open[key]
        return selected

    # Members.

    async def _view(self) -> None:
        membership = self._membership
        view = await self._store.view(membership.known)
        # A member without a connection would get only a fraction of its lease.
        membership.connections = {member.node: 0.0 for member in view.members}
        membership.update(view, trio.current_time())
        for member in view.members:
            self._first_seq.setdefault(member.id, member.seq)
        for member in membership.expired_members():
            await self._store.evict(member.id, member.seq)

    def _shard(self, key: bytes) -> str:
        return shard_of(self._type, key)

    def _owner(self, key: bytes) -> int | None:
        claim = self._membership.claims.get(self._shard(key))
        return None if claim is None else claim.owner

    def _is_alive(self, id: int | None) -> bool:
        """Return whether a member has committed since the deletion began."""
        member = self._membership.members.get(id or 0)
        return member is not None and member.seq != self._first_seq[member.id]

    # Entities with an owner.

    async def _request(self, keys: Sequence[bytes]) -> None:
        # A running turn may upgrade the state first, so the owner checks the type again.
        state_type = self._selection.criteria.state_type
        arguments = encode_term((state_type,) if state_type else ())
        casts = [
            Message(self._type, key, self._shard(key), 0, None, DELETE, self._token, arguments)
            for key in keys
        ]
        self._may_have_requests = True
        requests = await message_table.insert_casts(self._store, casts)
        self._open |= {key: id for id, (_, key) in requests.items()}

    async def _check_requests(self) -> None:
        """Close the keys whose requests have been handled or have failed."""
        requests = {key: id for key, id in self._open.items() if id}
        waiting = await messages.read(self._store, list(requests.values()))
        ids = {message.id for message in waiting}
        self._count_deleted([key for key, id in requests.items() if id not in ids])
        errors = {message.key: message.error for message in waiting if message.attempts}
        await self._withdraw(errors)
        for key, error in errors.items():
            if self._open.pop(key, None) is not None:
                self.skip_reasons[key] = error

    async def _withdraw(self, keys: Collection[bytes]) -> None:
        """Remove the requests of `keys`. A request that no longer exists has been handled."""
        requests = {key: id for key in keys if (id := self._open[key])}
        removed = await messages.discard(self._store, list(requests.values()), MessageFilter())
        self._open.update(dict.fromkeys(requests, 0))
        self._count_deleted([key for key, id in requests.items() if id not in removed])

    async def _clean_up(self) -> None:
        """Withdraw all requests after an error or an interruption."""
        try:
            await self._withdraw(list(self._open))
            ids = await message_table.deletion_ids(self._store, self._token)
            await messages.discard(self._store, ids, MessageFilter())
        except StoreError as error:
            raise StoreUnavailable(
                f"{error}. Requests to delete entities may remain. Remove them with `meshc "
                f"entities discard {self._type} --handler '{DELETE}' --status any`"
            ) from None

    # Entities without an owner.

    async def _delete_rows(self, keys: Sequence[bytes]) -> None:
        tombstones, skipped = await self._tombstones(keys)
        keys = [key for key in keys if key not in skipped]
        age = round(self._membership.age * 1000)
        if await entity_removal.delete_entities(
            self._store, self._type, keys, tombstones, age, self._membership.known.claims
        ):
            self._count_deleted(keys)

    async def _tombstones(self, keys: Sequence[bytes]) -> tuple[dict[bytes, StateRow], set[bytes]]:
        """Return the tombstones by key, and the keys whose rows were too large for this load.

        A row needs a tombstone only if it has replies for a caller that may still retry. Any other
        tombstone would remain forever in a type that no program hosts. A client can also retry
        after a restart of the whole cluster.
        """
        # This command is not a member, so it has no age of its own.
        self._membership.age = (
            max((member.age for member in self._membership.members.values()), default=0) / 1000
        )
        loaded = await self._store.load([(self._type, key) for key in keys], [])
        tombstones = {}
        for row in filter(is_intact, loaded.states):
            with suppress(UnreadableState):
                # A map without entries takes one byte.
                if len(replies := Replies(row.replies).encode(self._membership)) > 1:
                    tombstones[row.key] = with_checksum(row._replace(state=None, replies=replies))
        return tombstones, {key for _, key, *_ in loaded.skipped}
