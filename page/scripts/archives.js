// SPDX-License-Identifier: Apache-2.0
// archives.js: turns each archive among the dropped entries into a directory of the same name.
import { Collector } from './contents.js';
import { DEPTH_LIMIT, MEBIBYTE, OUTPUT_LIMIT, PATH_LIMIT, UNPACKED_LIMIT } from './limits.js';
import { runProgram } from './process.js';
import { isTar, TAR_BLOCK, walkTar } from './tar.js';

// A folder may have thousands of files, so there only names count.
const mayBeArchive = ({ path, blob }) => blob && (!path.includes('/') || /\.(tgz|tzst|tar(\.\w+)?)$/i.test(path));

// macOS adds these when it packs or copies; "._00000000000000000000.log" would count as a stray file of Kafka.
const isOfMacos = ({ path }) => /(^|\/)(\._[^/]*$|\.DS_Store$|__MACOSX(\/|$))/.test(path);

// Nothing: the name leads out of the archive, or is too long.
function pathInside(archive, name) {
  if (name.length > PATH_LIMIT || name.includes('\0')) return undefined;
  const names = name.split('/').filter((each) => each !== '' && each !== '.');

  return names.includes('..') || names.length > DEPTH_LIMIT ? undefined : [archive, ...names].join('/');
}

class Opener {
  notes = [];
  #room = UNPACKED_LIMIT;

  constructor(helper, onRead) {
    Object.assign(this, { helper, onRead });
  }

  open(entry) {
    if (!mayBeArchive(entry)) return [entry];
    if (isTar(entry.blob)) return this.#members(entry.path, entry.blob);
    if (!isTar(this.#unpack(entry, TAR_BLOCK).blob)) return [entry];
    const { blob, isFull, fault } = this.#unpack(entry, this.#room);

    if (isFull) {
      this.notes.push(`${entry.path}: skipped: the page extracts ${UNPACKED_LIMIT / MEBIBYTE} MiB at most. ` +
        'Extract it, and drop the folder here.');
      this.#room = 0;
      return [];
    }
    this.#room -= blob.size;
    return this.#members(entry.path, blob, fault);
  }

  #unpack(entry, limit) {
    const [output, messages] = [new Collector(limit), new Collector(OUTPUT_LIMIT)];
    const entries = [{ ...entry, path: 'archive' }];

    runProgram(this.helper, { words: ['helper', 'unpack', 'archive'], entries, output, messages, onRead: this.onRead });
    return { blob: output.blob(), isFull: output.isFull, fault: messages.text() };
  }

  #members(archive, blob, earlierFault) {
    const entries = new Map();
    const skipped = { count: 0 };
    const fault = walkTar(blob, ({ name, kind, link, modified, storage }) => {
      const path = pathInside(archive, name);
      const entry = { file: storage, directory: {}, 'hard link': entries.get(pathInside(archive, link)) }[kind];

      if (path && entry) entries.set(path, { ...entry, path, modified });
      else if (!skipped.count++) skipped.first = name.slice(0, 200);
    });

    if (earlierFault || fault)
      this.notes.push(`${archive}: ${earlierFault || fault}. Files reported below as missing or corrupt may be intact on disk.`);
    if (skipped.count)
      this.notes.push(`${archive}: skipped ${skipped.count} of its entries, such as ${skipped.first}: ` +
        'links, special files, and paths that are too long or contain "..".');
    return [{ path: archive }, ...entries.values()];
  }
}

// Returns the new entries, and notes on what could not be read.
export function openArchives(entries, helper, onRead) {
  const opener = new Opener(helper, onRead);

  return { entries: entries.flatMap((entry) => opener.open(entry)).filter((entry) => !isOfMacos(entry)), notes: opener.notes };
}
