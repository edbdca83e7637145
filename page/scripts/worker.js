// SPDX-License-Identifier: Apache-2.0
// worker.js: does one job beside the page. It posts { progress } now and then, and at last its result or { failure }.
import { findAddresses } from './addresses.js';
import { openArchives } from './archives.js';
import { Collector } from './contents.js';
import { MEBIBYTE, OUTPUT_LIMIT, UNPACKED_LIMIT } from './limits.js';
import { runProgram } from './process.js';

const PROGRESS_MILLISECONDS = 100;

const reading = { bytes: 0, told: performance.now() };

function onRead(size) {
  reading.bytes += size;
  if (performance.now() - reading.told < PROGRESS_MILLISECONDS) return;
  reading.told = performance.now();
  postMessage({ progress: `${Math.round(reading.bytes / MEBIBYTE)} MiB read` });
}

function open({ program, entries }) {
  const opened = openArchives(entries, program, onRead);
  const { addresses, snapshots, notes } = findAddresses(opened.entries, program);

  return { entries: opened.entries, addresses, snapshots, notes: [...opened.notes, ...notes] };
}

// What is saved stays a blob, which the page never reads.
function run({ program, entries, words, isSaved }) {
  const [output, messages] = [new Collector(isSaved ? UNPACKED_LIMIT : OUTPUT_LIMIT), new Collector(OUTPUT_LIMIT)];
  const status = runProgram(program, { words, entries, output, messages, onRead });
  const isCut = output.isFull || messages.isFull;

  return { status, output: isSaved ? output.blob() : output.text(), messages: messages.text(), isCut };
}

// A file that the browser refuses must not reach kmeta as an error of reading, which it would blame on the disk.
function explain(error) {
  if (['NotReadableError', 'NotFoundError'].includes(error.name))
    return 'The browser cannot read a file: it has changed since it was dropped, is not readable by you, or is too large to ' +
      'unpack here. Drop an unpacked copy that does not change.';
  return `kmeta stopped: ${error}`;
}

self.onmessage = ({ data }) => {
  try {
    postMessage({ open, run }[data.job](data));
  } catch (error) {
    postMessage({ failure: explain(error) });
  }
};
