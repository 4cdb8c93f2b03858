/** The part of the Python hook for ORMs that send a statement in another thread or task, or long after the line that caused it. */
export const ORMS = `

# By the state of an object of SQLAlchemy: the lines that first changed it since its last flush.
changes = weakref.WeakKeyDictionary()


def carry_through(owner, method):
    original = getattr(owner, method)

    @functools.wraps(original)
    async def carrying(*args, **kwargs):
        if not is_on():
            return await original(*args, **kwargs)
        outer = carried.get()
        carried.set(origin())
        try:
            return await original(*args, **kwargs)
        finally:
            carried.set(outer)

    setattr(owner, method, carrying)


def sqlalchemy_state(module):
    modified = module.InstanceState._modified_event

    def _modified_event(self, *args, **kwargs):
        with contextlib.suppress(Exception):
            if is_on() and self not in changes:
                changes[self] = origin()
        return modified(self, *args, **kwargs)

    module.InstanceState._modified_event = _modified_event


def sqlalchemy_flush(module):
    name = "_save_obj" if hasattr(module, "_save_obj") else "save_obj"
    save = getattr(module, name)

    def save_obj(mapper, states, *args, **kwargs):
        if not changes:
            return save(mapper, states, *args, **kwargs)
        states, outer = list(states), flushed.get()
        found = [changes.pop(state, None) for state in states]
        # Objects from several lines keep the line of the flush.
        if found and found[0] and all(one == found[0] for one in found):
            flushed.set((origin(), found[0]))
        try:
            return save(mapper, states, *args, **kwargs)
        finally:
            flushed.set(outer)

    setattr(module, name, save_obj)


PATCHES.update({
    "asgiref.sync": lambda module: carry_through(module.SyncToAsync, "__call__"),
    "sqlalchemy.ext.asyncio.session": lambda module: carry_through(module._AsyncSessionContextManager, "__aexit__"),
    "sqlalchemy.orm.state": sqlalchemy_state,
    "sqlalchemy.orm.persistence": sqlalchemy_flush,
})
`;
