// SPDX-License-Identifier: Apache-2.0
// process.js: runs a program of WebAssembly on a list of entries.
import { Scratch } from './contents.js';
import { UNPACKED_LIMIT } from './limits.js';
import { makeDirectories, newDirectory, newFile, plant } from './tree.js';
import { CALLS, ERRNO, Exit, putRealPath } from './wasi.js';

// Advice with full paths shows this name, and so is harmless if somebody pastes it into a shell.
const WORKING_DIRECTORY = 'dropped';

const pipeTo = (sink) => ({ write: (bytes) => (sink.write(bytes) ? undefined : 'PIPE') });

class Process {
  directory = WORKING_DIRECTORY;
  environment = [`PWD=/${WORKING_DIRECTORY}`, 'KMETA_FORMS=1'];
  files = new Map();
  #nextDescriptor = 0;
  #root = newDirectory();
  // kmeta opens its temporary files again by these names.
  #scratches = makeDirectories(this.#root, ['dev', 'fd']).children;
  #made = [];

  constructor({ words, entries, output, messages, onRead }) {
    Object.assign(this, { words, onRead });
    plant(makeDirectories(this.#root, [WORKING_DIRECTORY]), entries);
    for (const node of [{}, pipeTo(output), pipeTo(messages), this.#root]) this.open(node);
  }

  open(node) {
    this.files.set(this.#nextDescriptor, { node, position: 0 });
    return this.#nextDescriptor++;
  }

  close(descriptor) {
    this.#scratches.delete(String(descriptor));
    return this.files.delete(descriptor);
  }

  openScratch() {
    const node = this.#newScratch();
    const descriptor = this.open(node);

    this.#scratches.set(String(descriptor), node);
    return descriptor;
  }

  makeDirectory(names) {
    return makeDirectories(this.#root, names);
  }

  // Returns the new file, or nothing if it exists.
  makeFile(names) {
    const { children } = this.makeDirectory(names.slice(0, -1));

    if (children.has(names.at(-1))) return undefined;
    this.#made.push(this.#newScratch());
    children.set(names.at(-1), this.#made.at(-1));
    return this.#made.at(-1);
  }

  #newScratch() {
    const node = newFile(new Scratch(), Date.now());

    node.write = (bytes, position) => (this.#scratchSize() > UNPACKED_LIMIT ? 'NOSPC' : node.content.write(bytes, position));
    return node;
  }

  #scratchSize() {
    return [...this.#scratches.values(), ...this.#made].reduce((sum, node) => sum + node.content.size, 0);
  }
}

// The C library also links calls that change files, or sleep; kmeta copes if they fail.
function systemCalls(process, program) {
  const bound = (call) => (...values) => ERRNO[call ? call(process, ...values) : 'NOSYS'] ?? 0;

  return Object.fromEntries(WebAssembly.Module.imports(program).map(({ name }) => [name, bound(CALLS[name])]));
}

// Those of system/host.h.
function hostCalls(process) {
  return {
    host_scratch_file: () => process.openScratch(),
    host_real_path: (...values) => putRealPath(process, ...values),
    host_seconds_east: (seconds) => -60 * new Date(1000 * seconds).getTimezoneOffset(),
  };
}

// Returns the exit status. The "output" and "messages" of the setting have write(bytes), as a Collector.
export function runProgram(program, setting) {
  const process = new Process(setting);
  const imports = { wasi_snapshot_preview1: systemCalls(process, program), page: hostCalls(process) };
  const { exports } = new WebAssembly.Instance(program, imports);

  process.memory = exports.memory;
  try {
    exports._start();
    return 0;
  } catch (thrown) {
    if (thrown instanceof Exit) return thrown.status;
    throw thrown;
  }
}
