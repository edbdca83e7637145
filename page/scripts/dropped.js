// SPDX-License-Identifier: Apache-2.0
// dropped.js: lists what was dropped or chosen as entries (tree.js). It reads no file.

const entryOf = (path, file) => ({ path, blob: file, modified: file.lastModified });

// A reader returns only some children at a time.
async function childrenOf(directory) {
  const reader = directory.createReader();
  const children = [];

  for (let more; (more = await new Promise(reader.readEntries.bind(reader))).length; ) children.push(...more);
  return children;
}

async function walkEntry(entry, path) {
  if (entry.isFile) return [entryOf(path, await new Promise(entry.file.bind(entry)))];
  const inside = await Promise.all((await childrenOf(entry)).map((child) => walkEntry(child, `${path}/${child.name}`)));

  return [{ path }, ...inside.flat()];
}

async function walkHandle(handle, path) {
  if (handle.kind === 'file') return [entryOf(path, await handle.getFile())];
  const children = [];

  for await (const child of handle.values()) children.push(child);
  return [{ path }, ...(await Promise.all(children.map((child) => walkHandle(child, `${path}/${child.name}`)))).flat()];
}

// Chromium refuses the entries of a folder to a page from the disk. Its handles work, but hide names that Windows forbids.
function takeItem(item) {
  const [file, entry] = [item.getAsFile(), item.webkitGetAsEntry()];

  if (!entry?.isDirectory) return { name: file.name, list: (path) => [entryOf(path, file)] };
  const handle = location.protocol === 'file:' && item.getAsFileSystemHandle?.();

  return { name: file.name, list: async (path) => (handle ? walkHandle(await handle, path) : walkEntry(entry, path)) };
}

// The directories of several nodes often have the same name; each then gets a folder with a number.
function pathsOf(items) {
  const areDistinct = new Set(items.map(({ name }) => name)).size === items.length;

  return items.map(({ name }, index) => (areDistinct ? name : `${index + 1}/${name}`));
}

// Returns { entries } or { failure }. The browser empties the transfer when its event ends, so call this at once.
export async function listDropped(transfer) {
  try {
    const items = [...transfer.items].filter(({ kind }) => kind === 'file').map(takeItem);

    return { entries: (await Promise.all(pathsOf(items).map((path, index) => items[index].list(path)))).flat() };
  } catch (error) {
    return { failure: `The browser cannot list what was dropped (${error.name}). Try "Choose a folder".` };
  }
}

export function listChosen(files) {
  return { entries: [...files].map((file) => entryOf(file.webkitRelativePath || file.name, file)) };
}
