/**
 * Makes the sandbox unavailable to a process and its children: `node --import <this file>`, or through `NODE_OPTIONS`.
 * Linux allows one seccomp supervisor per process, and some container runtimes already install one. This file imitates
 * them, with a filter that allows every system call.
 */
import koffi from "koffi";

const libc = koffi.load("libc.so.6");
const allowEverything = Buffer.from(new Uint32Array([0x06, 0x7fff0000]).buffer);
const program = new BigUint64Array([1n, koffi.address(allowEverything)]);
const [NO_NEW_PRIVILEGES, SET_FILTER, NEW_LISTENER] = [38, 1, 8];

libc.func("int prctl(int option, ulong a, ulong b, ulong c, ulong d)")(NO_NEW_PRIVILEGES, 1, 0, 0, 0);
// This call fails in a child process, which has already inherited its parent's supervisor.
libc.func("long syscall(long number, long operation, long flags, void *program)")(
  process.arch === "arm64" ? 277 : 317,
  SET_FILTER,
  NEW_LISTENER,
  program,
);
