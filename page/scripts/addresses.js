// SPDX-License-Identifier: Apache-2.0
// addresses.js: finds what to name on the command line, by the search of the commands.
import { Collector } from './contents.js';
import { OUTPUT_LIMIT } from './limits.js';
import { runProgram } from './process.js';

const SNAPSHOT = /(?<!(^|\/)bootstrap)\.checkpoint$/;

const asOperand = (name) => (name.startsWith('-') ? `./${name}` : name);

function search(helper, entries, path) {
  const [output, messages] = [new Collector(OUTPUT_LIMIT), new Collector(OUTPUT_LIMIT)];

  runProgram(helper, { words: ['helper', 'search', path], entries, output, messages, onRead() {} });
  return {
    addresses: output.text().split('\0').slice(0, -1).map((line) => ({ path: line.slice(1), hasLog: line[0] === '1' })),
    notes: messages.text() ? [messages.text()] : [],
  };
}

// Files beside others may be those of one log directory.
function placesToSearch(entries, items) {
  if (!entries.some(({ path, blob }) => blob && !path.includes('/'))) return items;
  return items.length > 1 ? ['.'] : [];
}

// Returns a list of { path, hasLog }, the paths of snapshots, and notes on what was not searched. A further disk of a broker
// has no log. If there is no log directory, kmeta gets what was dropped, and says what that is.
export function findAddresses(entries, helper) {
  const { compare } = new Intl.Collator('en', { numeric: true });
  const items = [...new Set(entries.map(({ path }) => asOperand(path.split('/')[0])))].sort(compare);
  const results = placesToSearch(entries, items).map((path) => search(helper, entries, path));
  const found = results.flatMap(({ addresses }) => addresses);

  return {
    addresses: found.length ? found : items.map((path) => ({ path, hasLog: true })),
    snapshots: entries.filter(({ path, blob }) => blob && SNAPSHOT.test(path)).map(({ path }) => asOperand(path)).sort(compare),
    notes: results.flatMap(({ notes }) => notes),
  };
}
