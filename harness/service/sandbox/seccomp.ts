/**
 * The seccomp filter of the sandbox, and the calls by which a supervisor answers it: see seccomp_unotify(2). The filter
 * stops each system call that connects or may change a file. It needs Linux 5.5, and neither root nor a compiler.
 */
import { constants } from "node:os";
import { getSystemErrorName } from "node:util";
import koffi from "koffi";

/** The argument positions of a folder descriptor and a path. A null folder means the working directory. */
type PathArguments = readonly [folder: number | null, path: number];

export interface SystemCall {
  /**
   * The kind of system call. Only `write` follows a symbolic link at the end of its path. `move` includes creating a
   * hard link.
   */
  readonly does: "connect" | "write" | "create" | "unlink" | "move";
  readonly paths: readonly PathArguments[];
  /** The index of the `open` flags among the arguments. The call is intercepted only if they request write access. */
  readonly flags?: number;
  readonly x64: number;
  readonly arm64?: number;
}

export interface Notification {
  readonly thread: number;
  readonly call: SystemCall;
  readonly args: readonly bigint[];
}

// biome-ignore format: a table
const CALLS: Readonly<Record<string, SystemCall>> = {
  connect: { does: "connect", paths: [], x64: 42, arm64: 203 },
  open: { does: "write", paths: [[null, 0]], flags: 1, x64: 2 },
  openat: { does: "write", paths: [[0, 1]], flags: 2, x64: 257, arm64: 56 },
  creat: { does: "write", paths: [[null, 0]], x64: 85 },
  truncate: { does: "write", paths: [[null, 0]], x64: 76, arm64: 45 },
  unlink: { does: "unlink", paths: [[null, 0]], x64: 87 },
  unlinkat: { does: "unlink", paths: [[0, 1]], x64: 263, arm64: 35 },
  rename: { does: "move", paths: [[null, 0], [null, 1]], x64: 82 },
  renameat: { does: "move", paths: [[0, 1], [2, 3]], x64: 264, arm64: 38 },
  renameat2: { does: "move", paths: [[0, 1], [2, 3]], x64: 316, arm64: 276 },
  link: { does: "move", paths: [[null, 0], [null, 1]], x64: 86 },
  linkat: { does: "move", paths: [[0, 1], [2, 3]], x64: 265, arm64: 37 },
  rmdir: { does: "unlink", paths: [[null, 0]], x64: 84 },
  mkdir: { does: "create", paths: [[null, 0]], x64: 83 },
  mkdirat: { does: "create", paths: [[0, 1]], x64: 258, arm64: 34 },
  symlink: { does: "create", paths: [[null, 1]], x64: 88 },
  symlinkat: { does: "create", paths: [[1, 2]], x64: 266, arm64: 36 },
  chmod: { does: "write", paths: [[null, 0]], x64: 90 },
  fchmodat: { does: "write", paths: [[0, 1]], x64: 268, arm64: 53 },
};
/**
 * `io_uring_setup` and `openat2` would bypass the filter, so they fail with ENOSYS. Programs then use the calls above,
 * as on an older kernel.
 */
const MISSING_CALLS = [425, 437];

const ARCH = process.arch === "arm64" ? "arm64" : "x64";
const { audit, seccomp } = { x64: { audit: 0xc000003e, seccomp: 317 }, arm64: { audit: 0xc00000b7, seccomp: 277 } }[
  ARCH
];
const BY_NUMBER = new Map(
  Object.values(CALLS).flatMap((call) => (call[ARCH] === undefined ? [] : [[call[ARCH], call]])),
);

const BPF = { load: 0x20, ifEqual: 0x15, ifAnyBit: 0x45, result: 0x06 };
const OFFSET = { number: 0, arch: 4, args: 16 };
const RESULT = { allow: 0x7fff0000, notify: 0x7fc00000, missing: 0x00050000 + constants.errno.ENOSYS };
/** O_WRONLY, O_RDWR, O_CREAT, and O_TRUNC. */
const WRITE_FLAGS = 0o1103;
const FILTER = { set: 1, newListener: 8, waitKillable: 32 };
const IOCTL = { receive: 0xc0502100, send: 0xc0182101, setFlags: 0x40082104 };
const NO_NEW_PRIVILEGES = 38;
const POLLIN = 1;
const CONTINUE = 1;
const SYNC_WAKE_UP = 1;

const libc = koffi.load("libc.so.6");
const prctl = libc.func("int prctl(int option, ulong a, ulong b, ulong c, ulong d)");
const syscall = libc.func("long syscall(long number, long operation, long flags, void *program)");
const ioctl = libc.func("int ioctl(int descriptor, ulong request, void *data)");
const ioctlWith = libc.func("int ioctl(int descriptor, ulong request, ulong value)");
const poll = libc.func("int poll(void *requests, ulong count, int timeout)");
const getxattr = libc.func("long getxattr(const char *path, const char *name, void *value, ulong size)");

/** Confines this thread, and every process that it starts later. Returns the descriptor for the supervisor. */
export function installFilter(): number {
  if (process.arch !== ARCH) throw new Error(`the sandbox needs x64 or arm64, and this is ${process.arch}`);
  const instructions = program();
  // Put `sock_fprog` and its BPF code in one buffer, so that the code cannot be garbage-collected before the system
  // call.
  const filter = Buffer.alloc(16 + 8 * instructions.length);
  filter.writeUInt16LE(instructions.length, 0);
  filter.writeBigUInt64LE(koffi.address(filter) + 16n, 8);
  for (const [index, [operation, value, ifTrue = 0, ifFalse = 0]] of instructions.entries()) {
    filter.set([operation, 0, ifTrue, ifFalse], 16 + 8 * index);
    filter.writeUInt32LE(value, 20 + 8 * index);
  }
  prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0);
  // Try `waitKillable` first. Since Linux 5.19, it keeps signals from interrupting a call that the supervisor is
  // handling.
  for (const flags of [FILTER.newListener + FILTER.waitKillable, FILTER.newListener]) {
    const listener = Number(syscall(seccomp, FILTER.set, flags, filter));
    if (listener >= 0) return listener;
  }
  throw new Error(`this system refuses a seccomp filter with a supervisor (${getSystemErrorName(-koffi.errno())})`);
}

type Instruction = readonly [operation: number, value: number, skipIfTrue?: number, skipIfFalse?: number];

function program(): readonly Instruction[] {
  const when = (number: number, then: readonly Instruction[]): readonly Instruction[] => [
    [BPF.ifEqual, number, 0, then.length],
    ...then,
  ];
  const stop = ({ flags }: SystemCall): readonly Instruction[] =>
    flags === undefined
      ? [[BPF.result, RESULT.notify]]
      : [
          [BPF.load, OFFSET.args + 8 * flags],
          [BPF.ifAnyBit, WRITE_FLAGS, 0, 1],
          [BPF.result, RESULT.notify],
          [BPF.result, RESULT.allow],
        ];
  return [
    // Refuse all calls of a 32-bit program, because it uses other call numbers.
    [BPF.load, OFFSET.arch],
    [BPF.ifEqual, audit, 1, 0],
    [BPF.result, RESULT.missing],
    [BPF.load, OFFSET.number],
    ...[...BY_NUMBER].flatMap(([number, call]) => when(number, stop(call))),
    ...MISSING_CALLS.flatMap((number) => when(number, [[BPF.result, RESULT.missing]])),
    [BPF.result, RESULT.allow],
  ];
}

/**
 * Calls `decide` for each intercepted system call. `decide` resolves to an errno to deny the call, or to 0 to allow it.
 */
export function supervise(listener: number, decide: (call: Notification) => Promise<number>): void {
  ioctlWith(listener, IOCTL.setFlags, SYNC_WAKE_UP);
  const answer = async (): Promise<void> => {
    // Restart the watch, because a signal to the reaper can look like a descriptor error and end it.
    watch.start(onReady);
    const data = Buffer.alloc(80);
    // There may be nothing to receive, because a signal can cancel the intercepted system call.
    if (!isWaiting(listener) || ioctl(listener, IOCTL.receive, data) !== 0) return;
    const call = BY_NUMBER.get(data.readInt32LE(16));
    const args = [0, 1, 2, 3].map((index) => data.readBigUInt64LE(32 + 8 * index));
    const error = call ? await decide({ thread: data.readUInt32LE(8), call, args }) : constants.errno.ENOSYS;
    const response = Buffer.alloc(24);
    data.copy(response, 0, 0, 8);
    response.writeInt32LE(-error, 16);
    response.writeUInt32LE(error === 0 ? CONTINUE : 0, 20);
    ioctl(listener, IOCTL.send, response);
  };
  // Use `setImmediate`, because promises do not continue after a Koffi callback. Koffi's `poll` is unstable, so
  // package.json pins its version.
  const onReady = (): void => void setImmediate(answer);
  const watch = koffi.node.poll(listener, onReady);
}

/** Whether an intercepted system call is waiting. Without one, a receive would block the reaper. */
function isWaiting(listener: number): boolean {
  const request = Buffer.alloc(8);
  request.writeInt32LE(listener, 0);
  request.writeInt16LE(POLLIN, 4);
  return poll(request, 1, 0) === 1 && (request.readInt16LE(6) & POLLIN) !== 0;
}

/** The protocol of a socket, such as `TCP` or `UDPv6`. Empty if the descriptor is not a socket. */
export function protocolOf(thread: number, descriptor: number): string {
  const name = Buffer.alloc(32);
  const length = Number(getxattr(`/proc/${thread}/fd/${descriptor}`, "system.sockprotoname", name, name.length));
  return name.toString("latin1", 0, Math.max(0, length - 1));
}
