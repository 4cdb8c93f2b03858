/**
 * Asks Linux for its TCP sockets: see sock_diag(7). That needs no root. Unlike `/proc` and the filter of `connect`, it
 * shows the traffic on a connection that stays open.
 */
import { closeSync, readSync, writeSync } from "node:fs";
import koffi from "koffi";

export interface TcpSocket {
  /** Stays the same after the socket has closed. */
  readonly id: bigint;
  readonly inode: string;
  readonly port: number;
  readonly remotePort: number;
  /** How many segments with data it has received. Undefined once it has closed. Linux then lists it for a minute. */
  readonly received: number | undefined;
}

const NETLINK = { family: 16, datagram: 2, closeOnExec: 0x80000, diagnostics: 4 };
const MESSAGE = { byFamily: 20, dump: 0x301, requestBytes: 72, replyBytesMax: 32_768 };
const FAMILIES = [2, 10];
const TCP = 6;
const STATES = { listening: 1 << 10, connected: 0xbfe };
const TCP_INFO = { attribute: 2, dataSegmentsIn: 156 };
/** The offsets in a reply: `nlmsghdr`, `inet_diag_msg`, and attributes. */
const AT = { type: 4, port: 20, remotePort: 22, cookie: 60, inode: 84, attributes: 88 };

const socket = koffi.load("libc.so.6").func("int socket(int family, int type, int protocol)");

export function tcpSockets(state: keyof typeof STATES): readonly TcpSocket[] {
  return FAMILIES.flatMap((family) => repliesTo(requestFor(family, STATES[state]))).map((reply) => {
    const info = partsOf(reply.subarray(AT.attributes)).find((one) => one.readUInt16LE(2) === TCP_INFO.attribute);
    return {
      id: reply.readBigUInt64LE(AT.cookie),
      inode: String(reply.readUInt32LE(AT.inode)),
      port: reply.readUInt16BE(AT.port),
      remotePort: reply.readUInt16BE(AT.remotePort),
      received: info?.readUInt32LE(TCP_INFO.dataSegmentsIn),
    };
  });
}

function requestFor(family: number, states: number): Buffer {
  const request = Buffer.alloc(MESSAGE.requestBytes);
  request.writeUInt32LE(request.length, 0);
  request.writeUInt16LE(MESSAGE.byFamily, AT.type);
  request.writeUInt16LE(MESSAGE.dump, 6);
  request.set([family, TCP, 1 << (TCP_INFO.attribute - 1)], 16);
  request.writeUInt32LE(states, 20);
  return request;
}

function repliesTo(request: Buffer): readonly Buffer[] {
  const link = socket(NETLINK.family, NETLINK.datagram + NETLINK.closeOnExec, NETLINK.diagnostics);
  const replies: Buffer[] = [];
  try {
    writeSync(link, request);
    // A message of another type ends the list, also after an error.
    while ((replies.at(-1)?.readUInt16LE(AT.type) ?? MESSAGE.byFamily) === MESSAGE.byFamily) {
      const bytes = Buffer.allocUnsafe(MESSAGE.replyBytesMax);
      replies.push(...partsOf(bytes.subarray(0, readSync(link, bytes))));
    }
    return replies.slice(0, -1);
  } finally {
    closeSync(link);
  }
}

/** Splits messages or attributes. Each begins with its length, and is padded to four bytes. */
function partsOf(bytes: Buffer): readonly Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += 4 * Math.ceil(bytes.readUInt16LE(at) / 4))
    parts.push(bytes.subarray(at, at + bytes.readUInt16LE(at)));
  return parts;
}
