/** The part of the Python hook that finds the lines of the project, and writes notes while their file exists. */
export const NOTES = String.raw`
import contextlib, contextvars, functools, importlib.machinery, importlib.util, json, os, sys, time, weakref

FRAMES_MAX = 10
HERE = os.path.dirname(os.path.abspath(__file__))
STANDARD = os.path.dirname(os.__file__) + os.sep
SETTINGS = json.loads(os.environ.get("IDEMPROOF_LINES", "{}"))
NOTES = SETTINGS.get("notes", "")
# The monotonic clock that Node.js reads.
CLOCK = time.CLOCK_MONOTONIC_RAW if sys.platform == "darwin" else time.CLOCK_MONOTONIC
# Below an event loop or a server lies only the line that started the program.
STACK_ENDS = ("/asyncio/events.py", "/asyncio/runners.py", "/socketserver.py", "/current_thread_executor.py")
# The lines that wait for the work of a library in another thread or task.
carried = contextvars.ContextVar("idemproof_lines", default=())
# During the flush of an ORM: the lines that flush, and the lines that changed the objects.
flushed = contextvars.ContextVar("idemproof_flush", default=(None, None))


def is_on():
    try:
        return os.access(NOTES, os.F_OK) and os.stat(NOTES).st_size < SETTINGS["bytesMax"]
    except OSError:
        return False


def micros_now(read=time.clock_gettime):
    return int(read(CLOCK) * 1e6)


def stack():
    frame = sys._getframe()
    # Async SQLAlchemy splits one stack over greenlets. The parent of any other greenlet is no caller.
    greenlet = sys.modules["greenlet"].getcurrent() if "greenlet" in sys.modules else None
    while frame:
        yield frame
        frame = frame.f_back
        if frame is None and type(greenlet).__module__.startswith("sqlalchemy"):
            greenlet = greenlet.parent
            frame = greenlet.gr_frame


@functools.lru_cache(None)
def in_project(given):
    name = os.path.abspath(given)
    if given.startswith("<") or name.startswith((STANDARD, HERE)) or "-packages/" in name:
        return None
    root = next((one for one in SETTINGS["roots"] if name.startswith(one)), None)
    is_script = os.path.exists(os.path.join(os.path.dirname(name), "..", "pyvenv.cfg"))
    return name[len(root):] if root and not is_script else None


def origin():
    frames = []
    with contextlib.suppress(Exception):
        for frame in stack():
            name = frame.f_code.co_filename
            if name.endswith(STACK_ENDS) or (frame.f_code.co_name == "<module>" and frame.f_back is None):
                break
            if in_project(name):
                frames.append({"file": in_project(name), "line": frame.f_lineno})
    frames = frames[:FRAMES_MAX] or carried.get()
    flush, change = flushed.get()
    return change if frames == flush else frames


def write(**entry):
    with contextlib.suppress(Exception):
        line = json.dumps(dict(entry, sender=SETTINGS["sender"], pid=os.getpid()))
        with open(os.open(NOTES, os.O_WRONLY | os.O_APPEND), "ab", buffering=0) as file:
            file.write((line + "\n").encode())


def text_of(value):
    return bytes(value).decode(errors="replace") if isinstance(value, (bytes, bytearray, memoryview)) else str(value)


def note(kind, read):
    if is_on():
        # An unknown release of a driver gives no lines, and must still work.
        with contextlib.suppress(Exception):
            text = read()
            write(kind=kind, text=text if isinstance(text, list) else text_of(text), frames=origin(), at=micros_now())
`;
