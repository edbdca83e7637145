// SPDX-License-Identifier: Apache-2.0
// addresses.js: finds what to name on the command line. Whether that is a log is for kmeta to say.
import { newDirectory, plant } from './tree.js';

const METADATA_DIRECTORY = /^(__cluster_metadata|@metadata)-0$/;
const LOG_FILE = /^\d{20}(\.log|-\d{10}\.checkpoint)(\.\w+)?$/;

const has = (directory, pattern) => [...directory.children.keys()].some((name) => pattern.test(name));
const below = (path, name) => (path === '.' && !name.startsWith('-') ? name : `${path}/${name}`);

// The search ends at a log directory: the other folders in it are those of topics.
function search(node, path) {
  if (!node.children) return [];
  if (has(node, METADATA_DIRECTORY) || has(node, LOG_FILE)) return [{ path, hasLog: true }];
  if (node.children.has('meta.properties')) return [{ path, hasLog: false }];
  return [...node.children].flatMap(([name, child]) => search(child, below(path, name)));
}

// Returns a list of { path, hasLog }. A further disk of a broker has no log.
export function findAddresses(entries) {
  const top = plant(newDirectory(), entries);
  const items = [...top.children].map(([name, node]) => ({ node, path: below('.', name) }));
  const areOneNode = items.length > 1 && (has(top, LOG_FILE) || top.children.has('meta.properties'));
  const found = areOneNode ? search(top, '.') : items.flatMap(({ node, path }) => search(node, path));
  const { compare } = new Intl.Collator('en', { numeric: true });

  return (found.length ? found : items.map(({ path }) => ({ path, hasLog: true }))).sort((a, b) => compare(a.path, b.path));
}
