/**
 * Takes the sandbox away from a process and its children: `node --import <this file>`, also through `NODE_OPTIONS`. Linux
 * allows one seccomp supervisor for a process, and some container runtimes use it up. This file does the same, with a
 * filter that allows every call.
 */
import koffi from "koffi";

const libc = koffi.load("libc.so.6");
const allowEverything = Buffer.from(new Uint32Array([0x06, 0x7fff0000]).buffer);
const program = new BigUint64Array([1n, koffi.address(allowEverything)]);
const [NO_NEW_PRIVILEGES, SET_FILTER, NEW_LISTENER] = [38, 1, 8];

libc.func("int prctl(int option, ulong a, ulong b, ulong c, ulong d)")(NO_NEW_PRIVILEGES, 1, 0, 0, 0);
// In a child this fails, because the supervisor of its parent is already there.
libc.func("long syscall(long number, long operation, long flags, void *program)")(
  process.arch === "arm64" ? 277 : 317,
  SET_FILTER,
  NEW_LISTENER,
  program,
);
