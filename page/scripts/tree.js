// SPDX-License-Identifier: Apache-2.0
// tree.js: a file system from a list of entries. An entry has a path, and what Stored needs unless it is a directory.
import { Stored } from './contents.js';

let lastNumber = 0;

export function newFile(content, modified) {
  return { number: ++lastNumber, content, modified };
}

export function newDirectory(parent) {
  const directory = { number: ++lastNumber, children: new Map(), modified: 0 };

  directory.parent = parent ?? directory;
  return directory;
}

// As when tar unpacks, a later entry replaces an earlier one of the same name.
export function makeDirectories(top, names) {
  return names.reduce((parent, name) => {
    if (!parent.children.get(name)?.children) parent.children.set(name, newDirectory(parent));
    return parent.children.get(name);
  }, top);
}

export function plant(top, entries) {
  for (const entry of entries) {
    const names = entry.path.split('/');
    const directory = makeDirectories(top, entry.blob ? names.slice(0, -1) : names);

    if (entry.blob) directory.children.set(names.at(-1), newFile(new Stored(entry), entry.modified));
  }
  return top;
}

// Returns { node }, or { error } with the name of an errno.
export function lookUp(node, path) {
  for (const name of path.split('/')) {
    if (!node.children) return { error: 'NOTDIR' };
    if (name === '..') node = node.parent;
    else if (name !== '' && name !== '.') node = node.children.get(name);
    if (!node) return { error: 'NOENT' };
  }
  return { node };
}
