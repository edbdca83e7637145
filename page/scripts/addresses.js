// SPDX-License-Identifier: Apache-2.0
// addresses.js: finds what to name on the command line, by asking the library (helper.c).
//
// An address has a "path", and what the helper says about that. Loose files of one log have their directory as the path, and
// their names in "files" and "segments".
import { Collector } from './contents.js';
import { OUTPUT_LIMIT } from './limits.js';
import { runProgram } from './process.js';

const SNAPSHOT = /(?<!(^|\/)bootstrap)\.checkpoint(\.(gz|zst|lz4))?$/;
// What Kafka keeps beside a log. The commands refuse these files alone, but read them with the segments.
const OF_KAFKA = /^(\.|\d{20}|(meta\.properties|quorum-state|partition\.metadata|.*checkpoint)$)/;

const { compare } = new Intl.Collator('en', { numeric: true });
const asOperand = ({ path }) => (path.startsWith('-') ? `./${path}` : path);
const pathsOf = (list) => list.map(asOperand).sort(compare);
const byAge = (a, b) => a.time - b.time || a.offset - b.offset || compare(a.path, b.path);

class Finder {
  notes = [];

  constructor(entries, helper, onRead) {
    Object.assign(this, { entries, helper, onRead });
    this.snapshots = this.#ask('describe', pathsOf(entries.filter(({ path, blob }) => blob && SNAPSHOT.test(path))))
      .filter(({ isSnapshot }) => isSnapshot);
  }

  #ask(question, paths) {
    const [output, messages] = [new Collector(Infinity), new Collector(OUTPUT_LIMIT)];
    const { entries, onRead } = this;

    if (!paths.length) return [];
    runProgram(this.helper, { words: ['helper', question, ...paths], entries, output, messages, onRead });
    if (messages.size) this.notes.push(messages.text());
    return [...output.text().matchAll(/(\{.*?\})([^\0]*)\0/g)].map(([, facts, path]) => ({ ...JSON.parse(facts), path }));
  }

  isForeign({ name }) {
    return this.#ask('describe', [asOperand({ path: name })])[0]?.isForeign;
  }

  #inFolder(folder) {
    const found = this.#ask('search', [folder]);

    return found.length ? found : this.snapshots.filter(({ path }) => path.startsWith(`${folder}/`));
  }

  // The commands accept files such as quorum-state only if the whole directory is named.
  #amongFiles(directory, files, hasFolders) {
    const readable = files.filter(({ isForeign }) => !isForeign);
    const segments = files.filter(({ isSegment }) => isSegment);
    const apart = readable.filter(({ isOfLog }) => !isOfLog);
    const joined = apart.length || hasFolders ? files.filter(({ isOfLog }) => isOfLog) : files;

    if (!segments.length || joined.length < 2) return readable;
    return [{ ...this.#ask('describe', [directory])[0], files: pathsOf(joined), segments: pathsOf(segments) }, ...apart];
  }

  // If nothing is recognized, kmeta gets what was dropped, and says what that is.
  inGroup(directory, items) {
    const files = pathsOf(items.filter(({ isLoose }) => isLoose));
    const folders = pathsOf(items.filter(({ isLoose }) => !isLoose));

    if (files.length && folders.length && this.#ask('describe', [directory])[0].isLogDirectory) return this.#inFolder(directory);
    const found = [
      ...folders.flatMap((folder) => this.#inFolder(folder)),
      ...this.#amongFiles(directory, this.#ask('describe', files), folders.length > 0),
    ];

    return found.length ? found : this.#ask('describe', pathsOf(items));
  }
}

// Files that come with folders are the contents of a directory, where kmeta judges each of them.
export function markRefused(dropped, helper, onRead) {
  const isRefused = (item) => !OF_KAFKA.test(item.name) && new Finder(item.entries, helper, onRead).isForeign(item);

  return dropped.every(({ isLoose }) => isLoose) ? dropped.map((item) => ({ ...item, isRefused: isRefused(item) })) : dropped;
}

// Returns the addresses, the snapshot files in or among them, and notes on what was not searched. Snapshots come last, by age.
export function findAddresses(items, entries, helper, onRead) {
  const finder = new Finder(entries, helper, onRead);
  const found = [...new Set(items.map(({ directory }) => directory))]
    .flatMap((directory) => finder.inGroup(directory, items.filter((item) => item.directory === directory)));
  const states = found.filter(({ isSnapshot }) => isSnapshot).sort(byAge);
  const renamed = states.filter(({ path, isDirectory }) => !isDirectory && !SNAPSHOT.test(path));

  return {
    addresses: [...found.filter(({ isSnapshot }) => !isSnapshot), ...states],
    snapshots: [...finder.snapshots, ...renamed].sort(byAge),
    notes: finder.notes,
  };
}
