// SPDX-License-Identifier: Apache-2.0
// wasi.js: the calls of WASI preview 1 that kmeta makes. Each takes the process, and returns the name of an errno or nothing.
import { lookUp } from './tree.js';

export const ERRNO = {
  BADF: 8, EXIST: 20, INVAL: 28, ISDIR: 31, NAMETOOLONG: 37, NOENT: 44, NOSPC: 51, NOSYS: 52, NOTDIR: 54, PIPE: 64, ROFS: 69,
};
export const ROOT_DESCRIPTOR = 3;

const TYPE = { unknown: 0, directory: 3, file: 4 };
const OPEN = { create: 1, directory: 2, truncate: 8 };
const RIGHT_TO_WRITE = 1n << 6n;
const ALL_RIGHTS = (1n << 30n) - 1n;
const DIRENT_SIZE = 24;
// PORT_SCRATCH of system/lacking.h.
const SCRATCH = 'kmeta-scratch';

const encoder = new TextEncoder();

// The only way to leave WebAssembly at once is to throw.
export class Exit {
  constructor(status) {
    this.status = status;
  }
}

// ---- memory, whose buffer changes when it grows ----

const bytesAt = (process, at, size) => new Uint8Array(process.memory.buffer, at, size);
const get32 = (process, at) => new DataView(process.memory.buffer).getUint32(at, true);
const put32 = (process, at, value) => new DataView(process.memory.buffer).setUint32(at, value, true);

// Writes a struct whose members each have 8 bytes, with their padding.
function put64(process, at, ...values) {
  const view = new DataView(process.memory.buffer, at);

  values.forEach((value, index) => view.setBigUint64(8 * index, BigInt(value), true));
}

function* buffersAt(process, at, count) {
  for (let end = at + 8 * count; at < end; at += 8) yield bytesAt(process, get32(process, at), get32(process, at + 4));
}

function putSizes(process, texts, countAt, sizeAt) {
  put32(process, countAt, texts.length);
  put32(process, sizeAt, encoder.encode(texts.join('\0')).length + 1);
}

function putTexts(process, texts, pointersAt, at) {
  texts.forEach((text, index) => {
    const bytes = encoder.encode(`${text}\0`);

    put32(process, pointersAt + 4 * index, at);
    bytesAt(process, at, bytes.length).set(bytes);
    at += bytes.length;
  });
}

// ---- files ----

const nanoseconds = (milliseconds) => BigInt(Math.floor(milliseconds)) * 1_000_000n;
const typeOf = (node) => (node.children ? TYPE.directory : node.content ? TYPE.file : TYPE.unknown);

function putStatus(process, at, node) {
  const time = nanoseconds(node.modified ?? 0);

  put64(process, at, 1, node.number ?? 0, typeOf(node), 1, node.content?.size ?? 0, time, time, time);
}

const textAt = (process, at, size) => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytesAt(process, at, size));
const findPath = (process, file, at, size) => lookUp(file.node, textAt(process, at, size));

// There are no links to follow. Returns the number of an errno, or 0.
export function putRealPath(process, pathAt, pathSize, at, room) {
  const path = textAt(process, pathAt, pathSize);
  const names = path.startsWith('/') ? [] : [process.directory];

  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  const real = `/${names.join('/')}`;

  return encoder.encodeInto(real, bytesAt(process, at, room)).read < real.length ? ERRNO.NAMETOOLONG : 0;
}

// Reads or writes at file.position, and moves that.
function read(process, file, at, count, sizeAt) {
  const start = file.position;

  if (file.node.children) return 'ISDIR';
  for (const buffer of buffersAt(process, at, count)) file.position += file.node.content?.read(buffer, file.position) ?? 0;
  put32(process, sizeAt, file.position - start);
  process.onRead(file.position - start);
}

function write(process, file, at, count, sizeAt) {
  const start = file.position;

  if (!file.node.write) return 'BADF';
  for (const buffer of buffersAt(process, at, count)) {
    const error = file.node.write(buffer, file.position);

    if (error) return error;
    file.position += buffer.length;
  }
  put32(process, sizeAt, file.position - start);
}

const atPosition = (transfer) => (process, file, at, count, position, sizeAt) =>
  transfer(process, { node: file.node, position: Number(position) }, at, count, sizeAt);

function seek(process, file, distance, whence, positionAt) {
  const position = [0, file.position, file.node.content?.size][whence] + Number(distance);

  if (!(position >= 0)) return 'INVAL';
  file.position = position;
  put64(process, positionAt, position);
}

function direntOf([name, node], next) {
  const text = encoder.encode(name);
  const bytes = new Uint8Array(DIRENT_SIZE + text.length);
  const view = new DataView(bytes.buffer);

  view.setUint32(0, next, true);
  view.setUint32(8, node.number, true);
  view.setUint32(16, text.length, true);
  view.setUint8(20, typeOf(node));
  bytes.set(text, DIRENT_SIZE);
  return bytes;
}

// A full buffer, whose last entry may be cut, tells the caller that there is more.
function readDirectory(process, file, at, room, first, sizeAt) {
  let used = 0;

  if (!file.node.children) return 'NOTDIR';
  file.listing ??= [['.', file.node], ['..', file.node.parent], ...file.node.children];
  for (let index = Number(first); index < file.listing.length && used < room; index++) {
    const bytes = direntOf(file.listing[index], index + 1).subarray(0, room - used);

    bytesAt(process, at, room).set(bytes, used);
    used += bytes.length;
  }
  put32(process, sizeAt, used);
}

// Returns the parts of a path in which something may be made, or nothing.
function namesInScratch(process, pathAt, pathSize) {
  const names = textAt(process, pathAt, pathSize).split('/').filter((name) => name !== '' && name !== '.');

  return names[0] === SCRATCH && !names.includes('..') ? names : undefined;
}

function createDirectory(process, _descriptor, pathAt, pathSize) {
  const names = namesInScratch(process, pathAt, pathSize);

  if (!names) return 'ROFS';
  process.makeDirectory(names);
}

function createFile(process, pathAt, pathSize, descriptorAt) {
  const names = namesInScratch(process, pathAt, pathSize);
  const node = names && process.makeFile(names);

  if (!node) return names ? 'EXIST' : 'ROFS';
  put32(process, descriptorAt, process.open(node));
}

function open(process, file, _lookup, pathAt, pathSize, how, rights, _inherited, _flags, descriptorAt) {
  const { node, error } = findPath(process, file, pathAt, pathSize);

  // A scratch file may be opened again, to append to it.
  if (how === OPEN.create && node?.write) return put32(process, descriptorAt, process.open(node));
  if (how & OPEN.create) return createFile(process, pathAt, pathSize, descriptorAt);
  if (how & OPEN.truncate || rights & RIGHT_TO_WRITE) return 'ROFS';
  if (error) return error;
  if (how & OPEN.directory && !node.children) return 'NOTDIR';
  put32(process, descriptorAt, process.open(node));
}

function statusOfPath(process, file, _lookup, pathAt, pathSize, at) {
  const { node, error } = findPath(process, file, pathAt, pathSize);

  return error ?? putStatus(process, at, node);
}

// Gives a call the open file in place of its descriptor.
const withFile = (call) => (process, descriptor, ...rest) =>
  process.files.has(descriptor) ? call(process, process.files.get(descriptor), ...rest) : 'BADF';

export const CALLS = {
  args_sizes_get: (process, ...at) => putSizes(process, process.words, ...at),
  args_get: (process, ...at) => putTexts(process, process.words, ...at),
  environ_sizes_get: (process, ...at) => putSizes(process, process.environment, ...at),
  environ_get: (process, ...at) => putTexts(process, process.environment, ...at),
  clock_time_get: (process, clock, _precision, at) => put64(process, at, nanoseconds(clock ? performance.now() : Date.now())),
  random_get: (process, at, size) => void crypto.getRandomValues(bytesAt(process, at, size)),
  proc_exit(_process, status) {
    throw new Exit(status);
  },

  // The C library asks for the directories that are open at the start: there is one, and its name is "/".
  fd_prestat_get: (process, descriptor, at) =>
    descriptor === ROOT_DESCRIPTOR ? [0, 1].forEach((value, index) => put32(process, at + 4 * index, value)) : 'BADF',
  fd_prestat_dir_name: (process, _descriptor, at) => bytesAt(process, at, 1).set(encoder.encode('/')),

  fd_close: (process, descriptor) => (process.close(descriptor) ? undefined : 'BADF'),
  fd_fdstat_get: withFile((process, file, at) => put64(process, at, typeOf(file.node), ALL_RIGHTS, ALL_RIGHTS)),
  fd_filestat_get: withFile((process, file, at) => putStatus(process, at, file.node)),
  fd_read: withFile(read),
  fd_pread: withFile(atPosition(read)),
  fd_write: withFile(write),
  fd_pwrite: withFile(atPosition(write)),
  fd_seek: withFile(seek),
  fd_tell: withFile((process, file, at) => put64(process, at, file.position)),
  fd_readdir: withFile(readDirectory),
  path_open: withFile(open),
  path_create_directory: createDirectory,
  path_filestat_get: withFile(statusOfPath),
};
